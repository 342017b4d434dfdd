#pragma once
// The process's memory use and its limit.

#include <cstdint>

namespace meshmq::node {

/// The limit is the machine's memory, or that of the cgroup if it is lower.
struct MemoryReading {
  std::uint64_t used = 0;
  std::uint64_t limit = 0;  ///< 0: unknown
};

}  // namespace meshmq::node
