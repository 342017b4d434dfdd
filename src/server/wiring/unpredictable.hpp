#pragma once
// Seeds and identifiers from the kernel's randomness.

#include <sys/random.h>

#include <cstdint>

#include "base/assert.hpp"
#include "net/io/clock.hpp"

namespace meshmq::server {

inline std::uint64_t unpredictable() {
  std::uint64_t value = 0;
  const ssize_t got = getrandom(&value, sizeof value, 0);
  MESHMQ_ASSERT(got == static_cast<ssize_t>(sizeof value), "the kernel has no randomness");
  return value;
}

/// Grows with every start, and differs even if the clock stands still.
inline std::uint64_t new_incarnation() {
  return static_cast<std::uint64_t>(net::read_clock().wall) << 20 | (unpredictable() & 0xFFFFF);
}

}  // namespace meshmq::server
