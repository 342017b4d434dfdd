#pragma once
// `cluster leave`: the node first hands over what it holds for the rest of the cluster.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "node/integration/integration.hpp"
#include "node/sessions/evacuation.hpp"
#include "node/sessions/session_handover.hpp"
#include "node/sessions/succession.hpp"

namespace meshmq::node {

/// The lanes of sinks go first, then the hints; client sessions stay. If that takes longer than
/// cluster.handover_wait, the command fails and the node remains a member. Thread rule: one owner.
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
  TimePoint deadline_{};
  std::string notice_;
};

}  // namespace meshmq::node
