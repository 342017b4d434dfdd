#pragma once
// A per-thread cache of small freed blocks, reused for messages and frames.

#include <array>
#include <cstddef>
#include <new>

#include "base/large_block_cache.hpp"
#include "base/prefetch.hpp"

namespace meshmq {

/// One event-loop iteration frees thousands of blocks, far more than malloc's thread cache holds, and another
/// worker may have allocated them. A thread without a BlockCache uses malloc.
/// Thread rule: it serves the thread that created it; a block may be released on any thread.
class BlockCache {
 public:
  static constexpr std::size_t kept_bytes_max = 1024 * 1024;

  BlockCache();
  ~BlockCache();
  BlockCache(const BlockCache&) = delete;
  BlockCache& operator=(const BlockCache&) = delete;

  static void* allocate(std::size_t bytes) {
    const std::size_t index = class_of(bytes);
    if (index >= class_count)
      return is_large(bytes) ? LargeBlockCache::allocate(bytes) : ::operator new(bytes);
    return here != nullptr && here->lists_[index] != nullptr ? here->take(index)
                                                             : ::operator new(bytes_of(index));
  }
  /// Releases a block; `bytes` is the size that was allocated.
  static void release(void* block, std::size_t bytes) {
    const std::size_t index = class_of(bytes);
    if (index >= class_count)
      return is_large(bytes) ? LargeBlockCache::release(block, bytes) : ::operator delete(block);
    if (here == nullptr || here->kept_bytes_ >= kept_bytes_max) return ::operator delete(block);
    here->lists_[index] = new (block) Block{here->lists_[index]};
    here->kept_bytes_ += bytes_of(index);
  }
  /// Returns the calling thread's cached blocks to malloc.
  static void trim();
  static std::size_t kept_bytes() { return here == nullptr ? 0 : here->kept_bytes_; }

 private:
  struct Block {
    Block* next;
  };

  // Classes are the sizes that glibc hands out, so rounding up costs no memory.
  static constexpr std::size_t class_count = 64;
  static constexpr std::size_t class_of(std::size_t bytes) { return (bytes + 7) / 16; }
  static constexpr bool is_large(std::size_t bytes) { return bytes >= LargeBlockCache::block_bytes_min; }
  static constexpr std::size_t bytes_of(std::size_t index) { return index * 16 + 8; }

  Block* take(std::size_t index) {
    Block* block = lists_[index];
    lists_[index] = block->next;
    kept_bytes_ -= bytes_of(index);
    // A busy turn takes more blocks than the processor's cache holds.
    if (lists_[index] != nullptr) prefetch(lists_[index], bytes_of(index));
    return block;
  }

  static inline constinit thread_local BlockCache* here = nullptr;

  std::array<Block*, class_count> lists_{};
  std::size_t kept_bytes_ = 0;
};

}  // namespace meshmq
