#pragma once
// Connects TrustedClock to the control thread: gives it the peers' times, and applies its steps.

#include <cstdint>
#include <optional>

#include "base/node_time.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/jobs.hpp"
#include "node/restoring.hpp"
#include "node/retained/delayed.hpp"
#include "node/tables/durable_tables.hpp"
#include "node/trusted_clock.hpp"

namespace meshmq::node {

/// Thread rule: one owner.
class ClockWatch {
 public:
  ClockWatch(cluster::Cluster& cluster, const Restoring& restoring, DurableTables& tables, Delayed& delayed,
             Jobs& jobs, Alarms& alarms)
      : cluster_(cluster),
        restoring_(restoring),
        tables_(tables),
        delayed_(delayed),
        jobs_(jobs),
        alarms_(alarms) {}

  /// See Control::time_needs_review().
  bool is_urgent(const TrustedClock& clock) const {
    return clock.awaits_peers() || cluster_.clocks().disputes() != disputes_;
  }
  /// See Control::review_time(). `serves`: clients may connect.
  std::optional<TimeChange> review(TrustedClock& clock, bool serves, Now system);

 private:
  ClockEvidence evidence(bool serves) const;
  void move_rows(const TimeStep& step, Now now);

  cluster::Cluster& cluster_;
  const Restoring& restoring_;
  DurableTables& tables_;
  Delayed& delayed_;
  Jobs& jobs_;
  Alarms& alarms_;
  std::optional<std::uint64_t> disputes_;  ///< at the last review
};

}  // namespace meshmq::node
