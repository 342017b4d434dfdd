#include "rest/monitor/counter_rates.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::rest {

void CounterRates::sample(const std::map<std::string, std::uint64_t>& counters, TimePoint now) {
  constexpr double window_max_s = 300;
  const double seconds = std::chrono::duration<double>(now - sampled_at_.value_or(now)).count();
  // A shorter interval would inflate the peak.
  if (sampled_at_ && seconds < 1) return;
  const bool is_first = !std::exchange(sampled_at_, now);
  std::erase_if(meters_, [&](const auto& meter) { return !counters.contains(meter.first); });
  for (const auto& [name, count] : counters) {
    Meter& meter = meters_[name];
    const std::uint64_t before = std::exchange(meter.count, count);
    if (is_first) continue;
    Rates& rates = meter.rates;
    rates.current = static_cast<double>(count < before ? count : count - before) / seconds;
    rates.peak = std::max(rates.peak, rates.current);
    meter.window_s = std::min(meter.window_s + seconds, std::max(window_max_s, seconds));
    rates.average += (rates.current - rates.average) * seconds / meter.window_s;
  }
}

CounterRates::Rates CounterRates::of(const std::string& name) const {
  const auto found = meters_.find(name);
  return found == meters_.end() ? Rates() : found->second.rates;
}

}  // namespace meshmq::rest
