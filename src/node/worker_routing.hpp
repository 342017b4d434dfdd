#pragma once
// Routes one worker's messages to its own clients, to the other workers, and to other nodes.

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "broker/contract/ports.hpp"
#include "cluster/routing/routes.hpp"
#include "node/contract/envelope.hpp"
#include "node/contract/flush_barrier.hpp"
#include "node/contract/worker_context.hpp"
#include "node/forwarding/draining_links.hpp"
#include "node/forwarding/forward_links.hpp"
#include "node/forwarding/hinted_handoff.hpp"
#include "node/forwarding/publish_waits.hpp"
#include "node/forwarding/worker_acks.hpp"
#include "node/queues/worker_queues.hpp"
#include "node/sessions/departure/hint_handover.hpp"
#include "node/shared/shared_routing.hpp"
#include "node/streams/worker_streams.hpp"
#include "node/wills/refuted_wills.hpp"

namespace meshmq::node {

/// Matches once, then makes one copy for each destination. Thread rule: one owner.
class WorkerRouting final : public broker::Router, private EnvelopePort {
 public:
  /// `incarnation`: see Worker.
  WorkerRouting(const WorkerContext& worker, std::uint64_t incarnation, const cluster::RouteReader& routes,
                std::uint64_t seed);

  // --- broker::Router
  broker::RouteResult route(const mqtt::MessagePtr& message, broker::PublishToken token,
                            bool stored) override;
  bool may_route(std::string_view topic) override;
  bool has_route(std::string_view topic) override;
  void hold(broker::PublishToken token) override { waits_.wait_for_sessions(token.value, now_); }
  void release(broker::PublishToken token) override { waits_.committed(token.value); }
  bool lacks_room_for_hints(std::string_view topic) override;
  bool awaits_journal(broker::PublishToken token) override;
  void subscribe(broker::SubscribeToken token, std::vector<broker::SubscribeFilter> filters) override;
  void subscribe_for(std::uint64_t connection, broker::SubscribeToken token,
                     std::vector<broker::SubscribeFilter> filters) override;
  void subscriber_gone(std::uint64_t connection) override;
  void unroute(std::string_view filter) override;
  void share(std::string_view group, broker::GroupWeight weight) override;
  bool pass_on(const mqtt::MessagePtr& message, const broker::SharedPick& pick, bool has_members) override;
  void redispatch(const mqtt::MessagePtr& message, std::string_view group) override;
  void slow_down(std::string_view client_id, std::uint16_t origin) override;

  /// The token is not settled before Retained.
  void wait_for_retained(Token token) { waits_.wait_for_retained(token); }
  /// The token is not settled before DelayDone.
  void wait_for_delayed(Token token) { waits_.wait_for_delayed(token); }

  // --- from Control
  void handle(SubscribeDone& m, Now now);
  void handle(const PublishRequest& m, Now now);
  void handle(const Retained& m, Now) { waits_.retained(m); }
  void handle(const DelayDone& m, Now) { waits_.delayed(m); }
  void handle(const TablesCongested& m, Now);
  void handle(const DelayedRefusal& m, Now now);
  void handle(const MembersChanged& m, Now) { complete_ = m.complete; }
  void handle(const ProcessesChanged& m, Now now);
  void handle(const PeerUp& m, Now now);
  void handle(const PeerDown& m, Now now);
  void handle(const QuorumLease& m, Now now) { waits_.renew_lease(m.end, now); }
  void handle(const PeerGone& m, Now now);
  void handle(const SendFlushBarrier& m, Now now);
  void handle(JournalOpened& m, Now now);
  void handle(const RoutesRestored& m, Now now);
  void handle(UnmetMembers& m, Now) { handoff_.set_unmet(std::move(m)); }
  void handle(const EnableWorkerAcks& m, Now now);
  void handle(const PlacementChanged& m, Now now);
  void handle(const ExpectStragglers& m, Now) { hint_replay_.unflushed().expect(m.round); }
  void handle(HintsInherited& m, Now now);
  void handle(const RepeatReplay& m, Now now) { hint_replay_.repeat_beside(m.slow, now); }
  void handle(const HandOverHints& m, Now now) { handover_.begin(m, now); }
  void handle(const DiscardRestored& m, Now now);
  void handle(const DrainGroups& m, Now) { draining_.begin(m); }

  // --- from other workers and nodes; what is routed until the next of these calls is dated `now`
  void set_now(Now now) { now_ = now; }
  const Now& now() const { return now_; }
  void deliver(std::span<const Envelope> envelopes);
  void link_frame(LinkId link, std::string_view frame);
  void uncongested();
  void link_drained(LinkId link);
  void end_of_turn();
  void tick();
  std::string_view check() const { return handoff_.check(); }

  /// Such a message is on disk twice, as a hint and in a member's queue, until that queue is committed.
  bool sends_group_hints() { return shared_.hints().is_sending(); }

  ForwardLinks& links() { return links_; }
  const HintReplay& hint_replay() const { return hint_replay_; }
  WorkerQueues& queues() { return queues_; }
  WorkerStreams& streams() { return streams_; }
  /// Adds what routing and forwarding have discarded.
  void count_discards(broker::Metrics& metrics) const;

 private:
  /// RouteResult::bottleneck of TablesCongested. The others are slots.
  static constexpr std::uint32_t tables_bottleneck = UINT32_MAX - 1;

  /// One destination of a message.
  struct Destination {
    Slot slot;
    bool ordinary = true;  ///< not only for members of groups
  };

  // --- EnvelopePort
  bool send(Slot slot, Envelope envelope, Token token) override;
  bool usable(Slot slot) const override;
  bool lags(Slot slot) const override { return links_.lags(slot); }

  /// Calls visit(Destination) for each destination of match_ and, if wanted, of shared_.
  template <class Visit>
  void for_each_destination(bool shared, Visit&& visit);
  Envelope envelope_for(Destination to, const mqtt::MessagePtr& message, bool shared);
  /// Returns false for a control message that this version does not know.
  bool handle_control_message(const Envelope& envelope);
  void deliver_own(const Envelope& envelope);
  void clear_match() {
    match_.clear();
    matched_ = {};
  }
  void match_received(const Envelope& envelope);
  /// Passes on a control message of another node. Returns false for a kind that is not expected on a link.
  bool distribute_control_message(const Envelope& envelope);
  void distribute(const Envelope& envelope);
  void pass_on_slow_down(const Envelope& envelope);
  /// Sends a control message that may be lost.
  void tell(Slot slot, const Envelope& envelope);
  void to_workers(const Envelope& envelope);
  bool offer_here(const Envelope& late);
  void offer_stranded();
  void tell(StrandedSignal signal, std::string_view group);
  void handle_stranded_signal(std::string_view payload);
  void committed(WorkerAcks::Sender sender);
  void settle_confirmed();
  void resume_if_uncongested();
  void apply_backpressure(broker::RouteResult& result);
  void watch_slow_links();

  // --- hinted handoff
  /// Stores a message for the unreachable nodes. True: HintedHandoff has written it.
  bool keep(const mqtt::MessagePtr& message, broker::RouteResult& result);
  bool routes_are_unknown();
  /// A member that was never met has failed over, but may return with groups that its replica lacked.
  bool groups_may_return();
  void watch_hint_limit();
  void deliver_picks(const Envelope& envelope);
  void take_back();
  void inherit_hints(const mqtt::Message& handover);
  void stop_waiting_for_silent_nodes();
  void tick_hints();
  void send_barrier();

  const WorkerContext worker_;
  const cluster::RouteReader& routes_;
  ForwardLinks links_;
  DrainingLinks draining_{worker_, links_};
  Outboxes outboxes_{[this]() -> broker::SessionJournal& { return worker_.broker.journal(); }};
  HintReplay hint_replay_;
  HintedHandoff handoff_{worker_, links_, outboxes_, hint_replay_};
  PublishWaits waits_{worker_, handoff_, now_};
  WorkerAcks worker_acks_{worker_, [this](WorkerAcks::Sender sender) { committed(sender); }};
  SharedRouting shared_;
  WorkerQueues queues_{worker_, routes_, [this](Slot slot, const Envelope& signals) { tell(slot, signals); }};
  WorkerStreams streams_{worker_, queues_, [this](Slot slot, const Envelope& signal) { tell(slot, signal); }};
  HintHandover handover_{worker_, links_, handoff_, shared_.hints()};
  Now now_;
  cluster::RouteMatch match_;      ///< scratch
  std::string_view matched_;       ///< within a frame: the topic of match_
  cluster::SlotSet destinations_;  ///< scratch
  std::vector<Envelope> own_envelopes_;
  std::vector<Envelope> received_;
  std::vector<HandedBack> handed_back_;
  std::vector<Token> confirmed_;
  /// Delayed messages that fall due while sessions are being restored; absent afterwards.
  std::optional<std::vector<PublishRequest>> too_early_;
  /// Restored from the disk, and held until the node knows that its replica has not been promoted.
  std::vector<broker::JournalHint> restored_group_hints_;
  TimePoint promotion_requested_at_{};
  std::vector<Slot> bottlenecks_;        ///< that publishers wait for; Slot(): the mailboxes
  std::vector<std::string> slow_nodes_;  ///< as last reported
  std::vector<std::string> full_nodes_;  ///< the same
  std::vector<RecoveryTask> held_;       ///< the same
  RefutedWills refuted_wills_{worker_.config.net_ticktime};
  FlushBarrierCount flush_barriers_;
  broker::DiscardCounts discards_;
  bool complete_ = true;            ///< all other nodes are reachable
  bool tables_congested_ = false;   ///< see TablesCongested
  bool mailbox_congested_ = false;  ///< a worker of this node has a full mailbox
};

}  // namespace meshmq::node
