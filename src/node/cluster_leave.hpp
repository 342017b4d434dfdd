#pragma once
// `cluster leave`: the node first hands over what it holds for the rest of the cluster.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "node/integration/integration.hpp"
#include "node/sessions/departure/evacuation.hpp"
#include "node/sessions/departure/session_handover.hpp"
#include "node/sessions/departure/succession.hpp"

namespace meshmq::node {

/// It promotes the replicas of failed nodes. Promoted sessions and lanes go next, then the hints; the
/// sessions of its own clients stay. If that takes longer than cluster.handover_wait, the command fails and
/// the node remains a member. Thread rule: one owner.
class ClusterLeave final : public ControlPart {
 public:
  struct Node {
    const Config& config;
    ControlPorts& ports;
    cluster::Cluster& cluster;
    SessionMoves& moves;
    Succession& succession;
    const Evacuation& evacuation;
    const Integration& integration;
    Logger log;
  };

  explicit ClusterLeave(const Node& node) : node_(node) {}

  /// See SessionReplication::promote_held_replicas().
  std::function<bool()> awaits_promotion;
  /// To be polled: see Succession::hand_over().
  std::function<bool(Now)> hand_over_hints;
  /// See GroupDrain::advance().
  std::function<bool(Now)> drain_groups;
  /// The node leaves now, or has refused to.
  std::function<void()> on_end;

  /// Ends in ControlPorts::operation_done().
  void begin(OperationId operation, Now now);
  bool is_active() const { return operation_.has_value(); }
  /// What went with the node when it last left, for the operator; empty: nothing.
  const std::string& notice() const { return notice_; }
  void tick(Now now) override;

 private:
  std::uint64_t sink_backlog(Now now) const;
  std::string describe_remains(Now now) const;
  OperationId end();
  void leave(Now now);
  void refuse(std::string_view what);

  const Node node_;
  std::optional<OperationId> operation_;
  std::optional<SessionHandover> lanes_;  ///< while they are being handed over
  bool promoting_ = false;
  bool draining_ = false;  ///< the leave can no longer be refused
  TimePoint deadline_{};
  std::string notice_;
};

}  // namespace meshmq::node
