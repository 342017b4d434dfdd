#include "net/loop/load_gauge.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::net {

void LoadGauge::judge(Reading reading) {
  last_.solo_us.resize(reading.solo_us.size());
  const std::uint64_t busy_us = reading.busy_us - last_.busy_us;
  const auto percent = [&](std::uint64_t us) { return 100 * us / (reading.now_us - last_.now_us); };
  const bool one_pair = 100 * pair_us(reading) > limits_.pair_percent * busy_us;
  if (shares_) {
    shares_ = one_pair || percent(busy_us) < limits_.spread_percent ||
              percent(reading.cpu_us - last_.cpu_us) < limits_.spread_cpu_percent;
  } else {
    shares_ = (one_pair || percent(busy_us) < limits_.share_percent) &&
              reading.connections <= limits_.connections_max;
  }
  last_ = std::move(reading);
}

/// The two greatest times that workers have given to one client each.
std::uint64_t LoadGauge::pair_us(const Reading& reading) const {
  std::uint64_t first = 0;
  std::uint64_t second = 0;
  for (std::size_t i = 0; i < reading.solo_us.size(); ++i) {
    second = std::max(second, reading.solo_us[i] - last_.solo_us[i]);
    if (second > first) std::swap(first, second);
  }
  return first + second;
}

}  // namespace meshmq::net
