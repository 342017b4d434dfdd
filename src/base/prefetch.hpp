#pragma once
// Prefetching of memory that is needed soon into the CPU cache.

#include <cstddef>

namespace meshmq {

/// Fetches the beginning, the middle and the end: all of some 150 bytes, without a loop.
inline void prefetch(const void* memory, std::size_t bytes) {
  const char* begin = static_cast<const char*>(memory);
  __builtin_prefetch(begin);
  __builtin_prefetch(begin + bytes / 2);
  __builtin_prefetch(begin + bytes - 1);
}

}  // namespace meshmq
