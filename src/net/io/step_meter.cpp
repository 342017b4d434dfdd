#include "net/io/step_meter.hpp"

#include <algorithm>

#include "net/io/clock.hpp"

namespace meshmq::net {

void StepMeter::restart() {
  measured_cpu_us = thread_cpu_us();
}

void StepMeter::measure(std::uint64_t now_us) {
  due_us = now_us + resolution_us;
  const std::uint64_t before = std::exchange(measured_cpu_us, thread_cpu_us());
  record(measured_cpu_us - before, step_name.empty() ? "I/O" : step_name, now_us);
}

void StepMeter::record(std::uint64_t cpu_us, std::string_view name, std::uint64_t now_us) {
  const std::uint64_t minute = now_us / minute_us;
  Peak& peak = peaks_[minute % peaks_.size()];
  if (peak.minute != minute || cpu_us > peak.us) {
    peak.us = cpu_us;
    peak.minute = minute;
  }
  if (cpu_us < info_us) return;
  log_.log(cpu_us < warning_us ? LogLevel::info : LogLevel::warning,
           "Slow step in the {} loop: {} took {} ms of CPU time", loop_, name, cpu_us / 1000);
}

std::uint64_t StepMeter::longest_us(std::uint64_t now_us) const {
  std::uint64_t longest = 0;
  for (const Peak& peak : peaks_) {
    if (peak.minute + 1 >= now_us / minute_us) longest = std::max(longest, peak.us.load());
  }
  return longest;
}

}  // namespace meshmq::net
