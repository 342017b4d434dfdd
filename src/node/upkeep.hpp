#pragma once
// Periodic maintenance of shared tables: expired rows and obsolete tombstones.

#include <utility>

#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "node/cluster_status.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/jobs.hpp"
#include "node/tables/durable_tables.hpp"

namespace meshmq::node {

/// Thread rule: one owner.
class Upkeep final : public ControlPart {
 public:
  static constexpr Duration sweep_interval = std::chrono::seconds(5);

  Upkeep(cluster::Cluster& cluster, DurableTables& tables, Jobs& jobs, Alarms& alarms)
      : cluster_(cluster), tables_(tables), jobs_(jobs), alarms_(alarms) {}

  void tick(Now now) override {
    alarms_.set("cluster_links", links_alarm(cluster_), now);
    alarms_.set("nodes_missing", missing_alarm(cluster_), now);
    // Nodes sweep at different times, and `cluster verify` would take their expired rows for a difference.
    const std::uint64_t recounts = cluster_.verification().recounts();
    if (std::exchange(recounts_, recounts) == recounts && now.mono < next_sweep_) return;
    next_sweep_ = now.mono + sweep_interval;
    if (!sweeping_ && !sweep(now)) continue_sweep();
    alarms_.set("clocks", text_of(clocks_apart(cluster_)), now);
    alarms_.tick(now);
  }

 private:
  /// True: nothing is left to drop.
  bool sweep(Now now) {
    sweeping_ = tables_.expire(now.wall, cluster_.deletions(now)) >= Tombstones::sweep_max;
    return !sweeping_;
  }
  void continue_sweep() {
    jobs_.start("removal of expired rows", [this](Budget& budget, Now now) {
      budget.exhaust();
      return sweep(now);
    });
  }

  cluster::Cluster& cluster_;
  DurableTables& tables_;
  Jobs& jobs_;
  bool sweeping_ = false;
  Alarms& alarms_;
  TimePoint next_sweep_{};
  std::uint64_t recounts_ = 0;
};

}  // namespace meshmq::node
