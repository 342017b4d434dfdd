#pragma once
// A per-thread cache of freed blocks of megabytes, reused for large packets.

#include <cstddef>
#include <vector>

#include "base/time.hpp"

namespace meshmq {

/// malloc gives such a block back to the system at once, and the next one pays a page fault for each 4 KiB.
/// A thread that has no LargeBlockCache goes to malloc. Thread rule: it serves the thread that made it; a
/// block may be released on any.
class LargeBlockCache {
 public:
  static constexpr std::size_t block_bytes_min = 1024 * 1024;
  static constexpr std::size_t kept_blocks_max = 8;
  static constexpr std::size_t kept_bytes_max = 64 * block_bytes_min;
  static constexpr Duration idle_time{500};

  /// A block comes from malloc().
  struct Block {
    char* data = nullptr;
    std::size_t capacity = 0;
  };

  LargeBlockCache();
  ~LargeBlockCache();
  LargeBlockCache(const LargeBlockCache&) = delete;
  LargeBlockCache& operator=(const LargeBlockCache&) = delete;

  static void* allocate(std::size_t bytes);
  /// Releases a block; `bytes` is the size that was allocated.
  static void release(void* block, std::size_t bytes);

  /// Returns the largest cached block within these capacities, or an empty one.
  static Block take(std::size_t capacity_min, std::size_t capacity_max);
  static void put(Block block);

  /// Frees the calling thread's cached blocks once it has requested none for `idle_time`.
  static void trim_if_idle(TimePoint now);
  static void trim();
  static std::size_t kept_bytes();

 private:
  static inline constinit thread_local LargeBlockCache* here = nullptr;

  std::vector<Block> blocks_;  ///< the oldest first
  bool asked_ = false;         ///< since trim_if_idle() has looked
  TimePoint idle_since_{};
};

}  // namespace meshmq
