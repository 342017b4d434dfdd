#pragma once
// The recovery tasks of all running nodes.

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "cluster/cluster.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/journal_messages.hpp"
#include "node/forwarding/recovery_wire.hpp"

namespace meshmq::node {

/// Each node broadcasts its own tasks. Operators see them, and sessions remember their moves for as long as
/// any node reports hints. Wire form: docs/wire/recovery-v1.md. Thread rule: one owner.
class RecoveryReports final : public ControlPart {
 public:
  /// Shorter tasks are not reported. Everything that waits for hints outlasts this time by itself.
  static constexpr Duration report_after = std::chrono::seconds(2);
  static constexpr Duration interval{500};

  explicit RecoveryReports(cluster::Cluster& cluster) : cluster_(cluster) {}

  /// Appends the tasks of the control thread.
  std::function<void(std::vector<RecoveryTask>&)> list_own = [](std::vector<RecoveryTask>&) {};

  /// A node of an older version reports no hints, but a broken link suggests that it has some.
  void set_broken_links(bool any) { broken_links_ = any; }
  /// Some node may yet send old messages, so sessions must keep what they need to accept or recognize them.
  bool hints_may_exist() const;
  /// See SessionReplication::keeps_routes().
  void set_keeps_routes(bool on) {
    if (std::exchange(own().keeps_routes, on) != on) tell(cluster_.membership().others());
  }
  bool keeps_routes(const std::string& node) const {
    return reports_.contains(node) && reports_.at(node).keeps_routes;
  }
  /// Sorted by node.
  std::vector<RecoveryTask> tasks() const;

  void handle(HintsHeld& m, Now) { outboxes_[m.worker] = std::move(m.outboxes); }
  FrameOwner frames() const override { return FrameOwner::recovery; }
  void frame(const std::string& node, std::string_view bytes, Now now) override;
  void peer(const PeerEvent& event, Now now) override;
  void tick(Now now) override;

 private:
  using Report = recovery_wire::Report;
  using TaskKey = std::pair<RecoveryTask::Kind, std::string>;

  Report& own() { return reports_[cluster_.membership().self()]; }
  std::vector<RecoveryTask> lasting_tasks(Now now);
  void tell(const std::vector<std::string>& nodes);

  cluster::Cluster& cluster_;
  std::map<broker::WorkerIndex, std::vector<RecoveryTask>> outboxes_;
  std::map<TaskKey, TimePoint> began_;
  std::map<std::string, Report> reports_;
  TimePoint next_report_{};
  bool broken_links_ = false;
};

}  // namespace meshmq::node
