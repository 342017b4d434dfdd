#include "bridge/failover.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::bridge {

namespace {

constexpr Duration primary_check_interval = std::chrono::seconds(5);
constexpr unsigned primary_check_doublings_max = 6;

}  // namespace

void Failover::connected() {
  was_connected_ = true;
  pause_ = settings_.reconnect_min;
  if (current_ == 0) returns_ = 0;
}

Duration Failover::failed() {
  const bool lost = std::exchange(was_connected_, false);
  current_ = (current_ + 1) % settings_.addresses.size();
  if (!lost && ++failures_ < settings_.addresses.size()) return Duration::zero();
  failures_ = 0;
  // Jitter keeps many bridges from reconnecting to one broker at the same moment.
  const Duration longest = std::exchange(pause_, std::min(2 * pause_, settings_.reconnect_max));
  const auto jitter = random_.below(static_cast<std::uint64_t>(longest.count()) / 2);
  return std::max(settings_.reconnect_min, longest - Duration(static_cast<Duration::rep>(jitter)));
}

std::optional<Duration> Failover::check_primary_after() const {
  if (current_ == 0 || settings_.round_robin) return std::nullopt;
  // A primary that accepts TCP connections but no bridge must not interrupt a working one all the time.
  return primary_check_interval * (1 << std::min(returns_, primary_check_doublings_max));
}

void Failover::return_to_primary() {
  ++returns_;
  current_ = 0;
  failures_ = 0;
  was_connected_ = false;
}

}  // namespace meshmq::bridge
