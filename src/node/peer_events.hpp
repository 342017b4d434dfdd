#pragma once
// Receives the events of cluster::Cluster and distributes them.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/messages.hpp"
#include "node/contract/ports.hpp"
#include "node/discovery_driver.hpp"
#include "node/forwarding/recovery_reports.hpp"
#include "node/part_list.hpp"
#include "node/sessions/moves/session_moves.hpp"
#include "node/tables/quarantine.hpp"

namespace meshmq::node {

/// Workers are notified at once. Parts are notified after cluster::Cluster has returned, because they may
/// call it. Thread rule: one owner.
class PeerEvents final : public ControlPart, public cluster::ClusterPorts {
 public:
  /// These may be constructed after this object, but must outlive it.
  struct Node {
    const Config& config;
    ControlPorts& ports;
    const cluster::Cluster& cluster;
    const SessionMoves& moves;
    DiscoveryDriver& discovery;
    Quarantine& quarantine;
    Alarms& alarms;
    const RecoveryReports& recovery;
  };

  explicit PeerEvents(const Node& node) : node_(node) {}

  /// An operator's `cluster verify` has finished comparing the tables.
  std::function<void(OperationId, const cluster::VerifyReport&, Now)> on_verified;

  /// A link to the node has closed, or a connection attempt has failed.
  void missed(const std::string& node, cluster::LinkError error) {
    events_.push_back({node, PeerMissed{error}});
  }
  void pass_on(const PartList& parts, Now now);
  /// Tells the workers whether there are other members, and whether all can be reached.
  void write_rows(Now now) override;

  // --- cluster::ClusterPorts
  void dial(const std::string& node) override { node_.ports.dial(node); }
  void hang_up(const std::string& node) override { node_.ports.hang_up(node); }
  void call_back(const std::string& node) override { node_.ports.call_back(node); }
  void send(const std::string& node, std::string frame) override { node_.ports.send(node, std::move(frame)); }
  bool is_congested(const std::string& node) override { return node_.ports.is_congested(node); }
  void message(const std::string& node, std::string bytes) override {
    events_.push_back({node, PeerMessage{std::move(bytes)}});
  }
  void save(std::string image) override { node_.ports.save(std::move(image)); }
  void operation_done(OperationId operation, Result<void> result) override;
  void peer_up(Slot slot, const std::string& node, std::uint64_t incarnation) override;
  void peer_down(Slot slot) override;
  void peer_gone(Slot slot) override;
  void verified(OperationId operation, const cluster::VerifyReport& report) override {
    verified_.emplace_back(operation, report);
  }
  void partition_alarm(const std::string& text) override;
  std::uint64_t merged_sessions() const override { return node_.moves.merged_count(); }
  void met(const std::string& node, const cluster::Meeting& meeting) override {
    node_.discovery.met(node, meeting);
  }

 private:
  void tell_workers(const ToWorker& message) {
    node::tell_workers(node_.ports, node_.config.workers, message);
  }

  const Node node_;
  std::vector<PeerEvent> events_;
  std::optional<std::string> split_;  ///< the partition alarm, if it has changed
  std::vector<std::pair<OperationId, cluster::VerifyReport>> verified_;
  MembersChanged told_;  ///< as last sent to the workers
};

}  // namespace meshmq::node
