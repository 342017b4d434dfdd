#pragma once
// The one place where threads read the real time.

#include <cstdint>

#include "base/node_time.hpp"
#include "base/time.hpp"

namespace meshmq::net {

/// Monotonic time and node time. Callable from any thread; costs two calls into the vDSO, so loops read it
/// once per turn.
Now read_clock();
/// Like read_clock(), with the system clock in place of node time.
Now read_system_clock();
/// Applies to the whole process. Until the first call, node time is that of the system clock.
void set_time_base(const TimeBase& base);
/// For threads that are neither a worker nor the control thread. See TimeChange.
void set_node_time(const NodeTime& time);
/// See NodeTime::skipped_since(). Takes a lock.
WallMillis skipped_since(WallMillis stamp);
/// Microseconds since an arbitrary start, for what takes less than a millisecond.
std::uint64_t monotonic_us();
/// Like read_clock(), and sets `mono_us` to the monotonic time in microseconds.
Now read_clock_finely(std::uint64_t& mono_us);
/// Microseconds for which the calling thread has had a processor; a system call.
std::uint64_t thread_cpu_us();
/// The next multiple of `interval` on the monotonic clock, so that timers share their wake-ups.
TimePoint next_beat(Duration interval);

}  // namespace meshmq::net
