#pragma once
// Routes one worker's messages to the members of shared groups.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "broker/contract/ports.hpp"
#include "broker/contract/reports/discards.hpp"
#include "cluster/routing/routes.hpp"
#include "node/contract/config.hpp"
#include "node/contract/envelope.hpp"
#include "node/shared/group_hints.hpp"
#include "node/shared/shared_choice.hpp"
#include "node/shared/stranded_signal.hpp"

namespace meshmq::node {

/// Sends envelopes; implemented by the worker.
class EnvelopePort {
 public:
  virtual ~EnvelopePort() = default;
  /// Sends to another worker, to a node or, later in this iteration, to the worker's own clients. Returns
  /// whether the token will be confirmed.
  virtual bool send(cluster::Slot slot, Envelope envelope, broker::Token token) = 0;
  /// False: the node is unreachable, although the route table does not show that yet.
  virtual bool usable(cluster::Slot slot) const = 0;
  /// The link to that node is congested.
  virtual bool lags(cluster::Slot) const { return false; }
};

/// Chooses destinations, and chooses again if one has lost its members while the message was in transit. The
/// worker without members then passes the message on by its own view, a few times at once and then after a
/// pause. The message thus reaches a member as long as one is reachable, and is dropped and counted if the
/// group is gone. Meanwhile it is one of the GroupHints. Thread rule: one owner. Limits:
/// cluster.forward_keep_bytes and cluster.forward_keep, unless durable sessions may be owed the message.
class SharedRouting {
 public:
  static constexpr std::uint8_t attempts_at_once = 3;
  /// An unknown group may be one whose routes have not arrived yet. If it may belong to an unreachable node,
  /// cluster.forward_keep applies instead.
  static constexpr Duration unknown_wait = std::chrono::seconds(1);

  SharedRouting(const Config& config, cluster::Slot self, const cluster::RouteReader& routes,
                EnvelopePort& port, std::uint64_t seed);

  /// Chooses for every group of the match, replacing the previous choices.
  void pick(const cluster::RouteMatch& match, const mqtt::MessagePtr& message, Now now);
  /// Resolves another node's picks of this node to its workers.
  void resolve(const Envelope& envelope, Now now);
  /// Adds the destinations that were chosen.
  void add_slots(cluster::SlotSet& slots) const;
  /// What was chosen for one destination; borrowed until the next call.
  std::span<const broker::SharedPick> picks_for(cluster::Slot slot);

  /// See broker::Router.
  bool pass_on(const mqtt::MessagePtr& message, const broker::SharedPick& pick, bool has_members, Now now);
  /// For a message that its member, or the member's node, did not acknowledge. Returns whether the token will
  /// be confirmed.
  bool redispatch(const mqtt::MessagePtr& message, std::string_view group, broker::Token token, Now now);
  /// Buffers the message until a member of the group can be reached.
  void buffer(const mqtt::MessagePtr& message, std::string_view group, Now now);
  /// The workers and nodes that the signal is for, this one included.
  std::vector<cluster::Slot> concerned_by(StrandedSignal signal, std::string_view group);
  /// Retries the waiting messages. `complete`: no member of the cluster is unreachable.
  void tick(bool complete, Now now);

  GroupHints& hints() { return hints_; }
  /// Routes that were unknown may have arrived. No hint expires while durable sessions are missing.
  void placement_changed(bool sessions_are_missing) {
    routes_changed_ = true;
    sessions_are_missing_ = sessions_are_missing;
  }
  /// Restarts the lifetime of all hints, because some members cannot be picked at the moment.
  void note_missing_members(Now now) { missing_at_ = now.mono; }
  /// An autocleaned node may return with durable members, so what was stored while it was missing stays.
  void set_sessions_may_return(bool may_return) { sessions_may_return_ = may_return; }
  /// Matches the hints for unknown routes again. `all_known`: for the last time.
  void replay_unmatched(bool all_known, Now now,
                        const std::function<void(cluster::RouteMatch&)>& narrow = {});
  /// Bounds the hints for unknown routes while no durable session is known to be missing, and no publisher is
  /// refused: by cluster.forward_keep, and by a quarter of cluster.forward_keep_bytes.
  void expire_unmatched(Now now);

  /// Messages for which no member was found.
  std::uint64_t dropped() const { return discards_.total(); }
  const broker::DiscardCounts& discards() const { return discards_; }

 private:
  bool send(const SharedChoice& choice, const mqtt::MessagePtr& message, broker::Token token);
  void send(const SharedChoice& choice, GroupHints::Hint hint);
  std::optional<SharedChoice> any_member(const cluster::RouteMatch& match, const mqtt::Message& message);
  /// Prefers a connected member that no congested link leads to.
  SharedChoice avoid_congestion(const cluster::RouteMatch::Group& group, const SharedChoice& choice);
  void retry(const std::string& group, std::deque<GroupHints::Hint>& hints, bool complete, Now now);

  const Config& config_;
  cluster::Slot self_;
  const cluster::RouteReader& routes_;
  EnvelopePort& port_;
  SharedChooser chooser_;
  std::vector<SharedChoice> choices_;
  std::vector<broker::SharedPick> picks_;  ///< scratch of picks_for()
  cluster::RouteMatch group_match_;        ///< scratch
  GroupHints hints_;
  bool routes_changed_ = false;
  bool sessions_may_return_ = false;
  bool sessions_are_missing_ = false;
  TimePoint missing_at_{};  ///< when durable sessions were last missing
  broker::DiscardCounts discards_;
};

}  // namespace meshmq::node
