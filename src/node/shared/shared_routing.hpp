#pragma once
// Messages of one worker on their way to members of shared groups.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "broker/contract/ports.hpp"
#include "cluster/routing/routes.hpp"
#include "node/contract/config.hpp"
#include "node/contract/envelope.hpp"
#include "node/shared/group_hints.hpp"
#include "node/shared/shared_choice.hpp"
#include "node/shared/stranded_signal.hpp"

namespace meshmq::node {

/// How envelopes leave; implemented by the worker.
class EnvelopePort {
 public:
  virtual ~EnvelopePort() = default;
  /// To another worker, a node, or, later in this turn, to the worker's own clients. Returns whether somebody
  /// will confirm the token.
  virtual bool send(cluster::Slot slot, Envelope envelope, broker::Token token) = 0;
  /// False: a node that cannot be reached, although the route table does not say so yet.
  virtual bool usable(cluster::Slot slot) const = 0;
};

/// Chooses destinations, and other ones if the first have no member any more: memberships change while a
/// message is under way. Such a message is passed on from what the worker without members knows, at once a
/// few times, then after a pause; so it reaches a member as long as there is one that can be reached, and is
/// dropped and counted if the group is gone. Meanwhile it is one of the GroupHints. Thread rule: one owner.
/// Limits: cluster.forward_keep_bytes and cluster.forward_keep, unless durable sessions may be owed it.
class SharedRouting {
 public:
  static constexpr std::uint8_t attempts_at_once = 3;
  /// A group that nobody knows may be one that nobody knows yet. (It may also be one of a node that is away:
  /// then cluster.forward_keep counts.)
  static constexpr Duration unknown_wait = std::chrono::seconds(1);

  SharedRouting(const Config& config, cluster::Slot self, const cluster::RouteReader& routes,
                EnvelopePort& port, std::uint64_t seed);

  /// Chooses for every group of the match; forgets what was chosen before.
  void pick(const cluster::RouteMatch& match, const mqtt::MessagePtr& message, Now now);
  /// Chooses among this node's workers what another node has picked this node for.
  void resolve(const Envelope& envelope, Now now);
  /// Adds the destinations that were chosen.
  void add_slots(cluster::SlotSet& slots) const;
  /// What was chosen for one destination; borrowed until the next call.
  std::span<const broker::SharedPick> picks_for(cluster::Slot slot);

  /// See broker::Router.
  bool pass_on(const mqtt::MessagePtr& message, const broker::SharedPick& pick, bool has_members, Now now);
  /// A message that its member, or the node of its member, did not acknowledge. Returns whether somebody will
  /// confirm the token.
  bool redispatch(const mqtt::MessagePtr& message, std::string_view group, broker::Token token, Now now);
  /// The message waits until a member of the group can be reached.
  void park(const mqtt::MessagePtr& message, std::string_view group, Now now);
  /// The workers and nodes that the signal is for, this one included.
  std::vector<cluster::Slot> concerned_by(StrandedSignal signal, std::string_view group);
  /// Tries again what has waited. `complete`: no member of the cluster is unreachable.
  void tick(bool complete, Now now);

  GroupHints& hints() { return hints_; }
  /// Routes that were unknown may have arrived. No hint expires while durable sessions are missing.
  void placement_changed(bool sessions_are_missing) {
    routes_changed_ = true;
    sessions_are_missing_ = sessions_are_missing;
  }
  /// Matches the hints for unknown routes again. `all_known`: for the last time.
  void replay_unmatched(bool all_known, Now now);

  /// Messages for which no member was found.
  std::uint64_t dropped() const { return dropped_; }

 private:
  bool send(const SharedChoice& choice, const mqtt::MessagePtr& message, broker::Token token);
  void send(const SharedChoice& choice, GroupHints::Hint hint);
  std::optional<SharedChoice> any_member(const cluster::RouteMatch& match);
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
  bool sessions_are_missing_ = false;
  TimePoint missing_at_{};  ///< when durable sessions were last missing
  std::uint64_t dropped_ = 0;
};

}  // namespace meshmq::node
