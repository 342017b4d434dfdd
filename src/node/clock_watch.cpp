#include "node/clock_watch.hpp"

#include <cstdlib>
#include <string>

namespace meshmq::node {

ClockEvidence ClockWatch::evidence(bool serves) const {
  const cluster::Clocks& clocks = cluster_.clocks();
  ClockEvidence found{
      .cluster = cluster_.membership().id().value, .is_restored = restoring_.over(), .serves = serves};
  for (const std::string& node : cluster_.membership().others()) {
    ++found.members;
    if (!cluster_.running(node) || !clocks.knows(node)) continue;
    const WallMillis time = -clocks.ahead_of(node);
    found.peers.push_back({time, time + clocks.system_ahead_at(node)});
  }
  return found;
}

std::optional<TimeChange> ClockWatch::review(TrustedClock& clock, bool serves, Now system) {
  disputes_ = cluster_.clocks().disputes();
  std::optional<TimeStep> step = clock.review(evidence(serves), system);
  const Now now = clock.base().at(system);
  const WallMillis system_ahead = clock.time().system_ahead;
  const WallMillis reported = cluster_.clocks().system_ahead();
  const bool doubt_changed =
      std::abs(system_ahead - reported) >= TrustedClock::jump_min || (system_ahead == 0 && reported != 0);
  if (step || doubt_changed) cluster_.clock_changed(step ? step->by : 0, system_ahead, now);
  if (step) move_rows(*step, now);
  if (restoring_.over()) alarms_.set("clock_in_doubt", clock.doubt(), now);

  if (step && step->is_small) step.reset();
  if (!step && !doubt_changed) return std::nullopt;
  if (step) step->session_grace = restoring_.grace();
  return TimeChange{clock.time(), step};
}

void ClockWatch::move_rows(const TimeStep& step, Now now) {
  if (step.rows_from == INT64_MAX) return;
  tables_.clock_stepped(step);
  delayed_.clock_stepped(step);
  const auto adjust = [this](Budget& budget, Now at) {
    return delayed_.continue_clock_step(budget, at) && tables_.continue_clock_step(budget);
  };
  jobs_.run("adjusting times to the clock", adjust, now);
}

}  // namespace meshmq::node
