#pragma once
// The one place where threads read the real time.

#include <cstdint>

#include "base/time.hpp"

namespace meshmq::net {

/// Both clocks, read now. Callable from any thread; costs two calls into the vDSO, so loops read it once per
/// turn.
Now read_clock();
/// Microseconds since an arbitrary start, for what takes less than a millisecond.
std::uint64_t monotonic_us();
/// Like read_clock(), and sets `mono_us` to the monotonic time in microseconds.
Now read_clock_finely(std::uint64_t& mono_us);
/// Microseconds for which the calling thread has had a processor; a system call.
std::uint64_t thread_cpu_us();
/// The next multiple of `interval` on the monotonic clock, so that timers share their wake-ups.
TimePoint next_beat(Duration interval);

}  // namespace meshmq::net
