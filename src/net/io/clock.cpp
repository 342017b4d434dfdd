#include "net/io/clock.hpp"

#include <ctime>

namespace meshmq::net {

namespace {

/// The clocks of std::chrono would lead each turn through another library's code.
std::int64_t read_us(clockid_t clock) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return time.tv_sec * 1'000'000 + time.tv_nsec / 1000;
}

}  // namespace

std::uint64_t monotonic_us() {
  return static_cast<std::uint64_t>(read_us(CLOCK_MONOTONIC));
}

Now read_clock_finely(std::uint64_t& mono_us) {
  mono_us = monotonic_us();
  return Now{.mono = TimePoint(Duration(mono_us / 1000)), .wall = read_us(CLOCK_REALTIME) / 1000};
}

Now read_clock() {
  std::uint64_t ignored = 0;
  return read_clock_finely(ignored);
}

std::uint64_t thread_cpu_us() {
  return static_cast<std::uint64_t>(read_us(CLOCK_THREAD_CPUTIME_ID));
}

TimePoint next_beat(Duration interval) {
  const TimePoint now = read_clock().mono;
  return now + interval - now.time_since_epoch() % interval;
}

}  // namespace meshmq::net
