#pragma once
// Stops a node's disk writes for a moment, so that the checkpoints of all nodes show one instant (ADR 39).

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cluster/cluster.hpp"
#include "node/contract/control_part.hpp"
#include "node/tables/store_writer.hpp"

namespace meshmq::node {
class SessionReplication;
}

namespace meshmq::node::backup {

/// The nodes of a backup, on which all of them must agree.
struct View {
  cluster::ClusterId cluster;
  std::vector<std::string> running{};
  std::vector<std::string> absent{};

  std::string token() const;
};

/// The caller queues its checkpoints between begin() and release(), behind the batches in flight. If it
/// releases no node before all have begun, the checkpoints equal the disks after a crash of all nodes. Thread
/// rule: one owner.
class WriteHold final : public ControlPart {
 public:
  /// The node then resumes by itself, because the caller may have died.
  static constexpr Duration time_max = std::chrono::seconds(1);

  struct Node {
    const cluster::Cluster& cluster;
    const SessionReplication& replication;
    StoreWriter& tables;
    StoreWriter& journal;
    /// Why the node does not serve; empty if it does.
    std::function<std::string()> obstacle;
  };

  explicit WriteHold(Node node) : node_(std::move(node)) {}

  /// Fails, with a reason for operators, if a backup of the running nodes could lack sessions.
  Result<View> view() const;
  /// `token` is that of the caller's view.
  Result<void> begin(const std::string& token, Now now);
  /// Resumes writing. Fails if the checkpoints must be discarded.
  Result<void> release();
  std::string membership_image() const { return node_.cluster.membership().image(); }
  /// The holds that have reached time_max.
  std::uint64_t timeouts() const { return timeouts_; }

  void write_rows(Now now) override;

 private:
  Result<void> check_view(const std::string& token) const;
  void hold_until(std::optional<TimePoint> deadline);

  const Node node_;
  std::string token_;
  std::optional<TimePoint> deadline_;
  std::uint64_t timeouts_ = 0;
};

}  // namespace meshmq::node::backup
