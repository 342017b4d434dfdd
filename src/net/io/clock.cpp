#include "net/io/clock.hpp"

#include <atomic>
#include <ctime>
#include <mutex>

namespace meshmq::net {

namespace {

/// The clocks of std::chrono would lead each turn through another library's code.
std::int64_t read_us(clockid_t clock) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return time.tv_sec * 1'000'000 + time.tv_nsec / 1000;
}

/// A reader that sees only one half of a change gets either the old time or the new one.
std::atomic<WallMillis> time_base_offset = TimeBase().offset;
std::atomic<WallMillis> time_base_tolerance = TimeBase().tolerance;
std::mutex node_time_mutex;
NodeTime node_time;

Now system_clock_at(std::uint64_t mono_us) {
  return Now{.mono = TimePoint(Duration(mono_us / 1000)), .wall = read_us(CLOCK_REALTIME) / 1000};
}

}  // namespace

std::uint64_t monotonic_us() {
  return static_cast<std::uint64_t>(read_us(CLOCK_MONOTONIC));
}

Now read_clock_finely(std::uint64_t& mono_us) {
  mono_us = monotonic_us();
  const Now system = system_clock_at(mono_us);
  return TimeBase{time_base_offset, time_base_tolerance}.at(system);
}

Now read_system_clock() {
  return system_clock_at(monotonic_us());
}

void set_time_base(const TimeBase& base) {
  time_base_offset = base.offset;
  time_base_tolerance = base.tolerance;
}

void set_node_time(const NodeTime& time) {
  const std::lock_guard lock(node_time_mutex);
  node_time = time;
}

WallMillis skipped_since(WallMillis stamp) {
  const std::lock_guard lock(node_time_mutex);
  return node_time.skipped_since(stamp);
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
