#pragma once
// Periodic maintenance of shared tables: expired rows, obsolete tombstones, and clock steps.

#include <algorithm>
#include <cstdlib>
#include <string>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "node/cluster_status.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/jobs.hpp"
#include "node/retained/delayed.hpp"
#include "node/tables/durable_tables.hpp"

namespace meshmq::node {

/// Thread rule: one owner.
class Upkeep final : public ControlPart {
 public:
  static constexpr Duration sweep_interval = std::chrono::seconds(5);
  /// A clock drifts by less than this between two checks.
  static constexpr WallMillis clock_step = 5000;
  /// A step this soon after a start is the clock's first synchronization; times from the disk are more
  /// reliable.
  static constexpr Duration clock_settles = std::chrono::minutes(5);
  /// A clock that agreed with a peer's was set already, unless the step is this large: machines without a
  /// hardware clock all boot with the same wrong date.
  static constexpr WallMillis first_setting_min = 24LL * 3600 * 1000;

  Upkeep(cluster::Cluster& cluster, DurableTables& tables, Delayed& delayed, Jobs& jobs, Alarms& alarms,
         Logger log, Now now)
      : cluster_(cluster),
        tables_(tables),
        delayed_(delayed),
        jobs_(jobs),
        alarms_(alarms),
        log_(log),
        settled_(now.mono + clock_settles),
        clock_base_(base_of(now)) {}

  /// Must run before anything else uses the time.
  void watch_clock(Now now) {
    const WallMillis by = base_of(now) - std::exchange(clock_base_, base_of(now));
    if (by > -clock_step && by < clock_step) return;
    log_.warning("The system clock jumped {} by {} s", by < 0 ? "back" : "forward", std::abs(by) / 1000);
    if (std::abs(by) < first_setting_min && agrees_with_a_peer()) settled_ = now.mono;
    cluster_.clock_stepped(by, now);
    if (now.mono < settled_) return;
    tables_.clock_stepped(by);
    delayed_.clock_stepped(by);
    const auto adjust = [this](Budget& budget, Now at) {
      return delayed_.continue_clock_step(budget, at) && tables_.continue_clock_step(budget);
    };
    jobs_.run("adjusting times to the clock", adjust, now);
  }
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
  bool agrees_with_a_peer() const {
    const std::vector<std::string> others = cluster_.membership().others();
    return std::any_of(others.begin(), others.end(), [this](const std::string& node) {
      return cluster_.running(node) && !cluster_.clocks().is_apart_from(node);
    });
  }
  /// The offset of the wall clock from monotonic time.
  static WallMillis base_of(Now now) { return now.wall - now.mono.time_since_epoch().count(); }

  cluster::Cluster& cluster_;
  DurableTables& tables_;
  Delayed& delayed_;
  Jobs& jobs_;
  bool sweeping_ = false;
  Alarms& alarms_;
  const Logger log_;
  TimePoint settled_;
  WallMillis clock_base_;
  TimePoint next_sweep_{};
  std::uint64_t recounts_ = 0;
};

}  // namespace meshmq::node
