#pragma once
// Messages of one worker on their way: to its own clients, to the other workers, to other nodes.

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "broker/contract/ports.hpp"
#include "cluster/routes.hpp"
#include "node/contract/fence.hpp"
#include "node/contract/parcel.hpp"
#include "node/contract/worker_context.hpp"
#include "node/forwarding/forward_links.hpp"
#include "node/forwarding/outbox.hpp"
#include "node/forwarding/publish_waits.hpp"
#include "node/forwarding/receipts.hpp"
#include "node/shared/shared_routing.hpp"

namespace meshmq::node {

/// Matches once, then makes one copy for each destination. Thread rule: one owner.
class WorkerRouting final : public broker::Router, private ParcelPort {
 public:
  /// `incarnation`: see Worker.
  WorkerRouting(const WorkerContext& worker, std::uint64_t incarnation, const cluster::RouteReader& routes,
                std::uint64_t seed);

  // --- broker::Router
  broker::RouteResult route(const mqtt::MessagePtr& message, broker::PublishToken token,
                            bool stored) override;
  void set_patient(broker::PublishToken token) override { patient_ = token.value; }
  bool may_route(std::string_view topic) override;
  bool awaits_journal(broker::PublishToken token) override;
  void subscribe(broker::SubscribeToken token, std::vector<broker::SubscribeFilter> filters) override;
  void unroute(std::string_view filter) override;
  void share(std::string_view group, broker::GroupWeight weight) override;
  bool pass_on(const mqtt::MessagePtr& message, const broker::SharedPick& pick, bool has_members) override;
  void redispatch(const mqtt::MessagePtr& message, std::string_view group) override;
  void slow_down(std::string_view client_id, std::uint16_t origin) override;

  // --- from Control
  void handle(SubscribeDone& m, Now now);
  void handle(const PublishRequest& m, Now now);
  void handle(const Retained& m, Now now) { waits_.retained(m, now); }
  void handle(const MembersChanged& m, Now) { complete_ = m.complete; }
  void handle(const PeerUp& m, Now now);
  void handle(const PeerDown& m, Now now);
  void handle(const PeerGone& m, Now now);
  void handle(const SendFence& m, Now now);
  void handle(JournalOpened& m, Now now);
  void handle(const RoutesRestored& m, Now now);
  void handle(UnmetMembers& m, Now) { outbox_.set_unmet(std::move(m.nodes)); }
  void handle(const AskForReceipts& m, Now now);
  void handle(const WhereaboutsChanged& m, Now now);
  void handle(const ExpectStragglers&, Now now) { late_.expect_stragglers(now); }
  void handle(LateInherited& m, Now) { late_.restore(std::move(m.parcels)); }

  // --- from other workers and nodes; what is routed until the next of these calls is dated `now`
  void set_now(Now now) { now_ = now; }
  void deliver(std::span<const Parcel> parcels);
  void link_frame(LinkId link, std::string_view frame);
  void uncongested();
  void link_drained(LinkId link);
  void end_of_turn();
  void tick();

  ForwardLinks& links() { return links_; }
  void reconfigured() { waits_.reconfigured(); }
  /// Messages that came for somebody who was not here any more.
  std::uint64_t dropped() const { return shared_.dropped() + outbox_.dropped() + unclaimed_; }

 private:
  /// One of those who get a message.
  struct Destination {
    Slot slot;
    bool ordinary = true;  ///< not only for members of groups
  };

  // --- ParcelPort
  bool send(Slot slot, Parcel parcel, Token token) override;
  bool usable(Slot slot) const override;

  /// Calls visit(Destination) for all of match_, and of shared_ if wanted.
  template <class Visit>
  void for_each_destination(bool shared, Visit&& visit);
  Parcel parcel_for(Destination to, const mqtt::MessagePtr& message, bool shared);
  /// Returns false for a word that this version does not know.
  bool hear_word(const Parcel& parcel);
  void deliver_own(const Parcel& parcel);
  void clear_match() {
    match_.clear();
    matched_ = {};
  }
  void match_received(const Parcel& parcel);
  void distribute(const Parcel& parcel);
  void pass_on_slow_down(const Parcel& parcel);
  void to_workers(const Parcel& parcel);
  bool offer_here(const Parcel& late);
  void take_back();
  void offer_stranded();
  void tell(StrandedWord word, std::string_view group);
  void hear_of_stranded(std::string_view payload);
  /// For members that are away. True: the outbox has written it.
  bool keep(const mqtt::MessagePtr& message, broker::RouteResult& result);
  void kept(Receipts::Sender sender);
  void settle_confirmed();
  void resume_if_uncongested();

  const WorkerContext worker_;
  const cluster::RouteReader& routes_;
  ForwardLinks links_;
  LateMessages late_{worker_, links_, [this](const Parcel& parcel) { return offer_here(parcel); }};
  Outbox outbox_{worker_, links_, late_};
  PublishWaits waits_{worker_, outbox_};
  Receipts receipts_{worker_, [this](Receipts::Sender sender) { kept(sender); }};
  SharedRouting shared_;
  Now now_;
  std::optional<Token> patient_;
  cluster::RouteMatch match_;      ///< scratch
  std::string_view matched_;       ///< within a frame: the topic that match_ is of
  cluster::SlotSet destinations_;  ///< scratch
  std::vector<Parcel> own_parcels_;
  std::vector<Parcel> received_;
  std::vector<HandedBack> handed_back_;
  std::vector<Token> confirmed_;
  /// Delayed messages that fall due while sessions come back from the disk; absent when these are there.
  std::optional<std::vector<PublishRequest>> too_early_;
  FenceCount fences_;
  std::uint64_t unclaimed_ = 0;     ///< messages of other nodes for which nobody is here
  bool complete_ = true;            ///< all other nodes are reachable
  bool congested_ = false;          ///< publishers were told to pause
  bool mailbox_congested_ = false;  ///< some worker of this node is behind
};

}  // namespace meshmq::node
