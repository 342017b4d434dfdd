#pragma once
// A per-thread cache of small freed blocks.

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
    if (void* block = reuse(bytes)) return block;
    return is_large(bytes) ? LargeBlockCache::allocate(bytes) : ::operator new(capacity_for(bytes));
  }
  /// Releases a block; `bytes` is the size that was allocated.
  static void release(void* block, std::size_t bytes) {
    if (keep(block, bytes)) return;
    is_large(bytes) ? LargeBlockCache::release(block, bytes) : ::operator delete(block);
  }

  /// A cached block, or nullptr.
  static void* reuse(std::size_t bytes) {
    if (bytes > block_bytes_max || here == nullptr) return nullptr;
    const std::size_t index = class_of(bytes);
    return here->lists_[index] != nullptr ? here->take(index) : nullptr;
  }
  /// Caches a block that has capacity_for(bytes). False: the caller must free it.
  static bool keep(void* block, std::size_t bytes) {
    if (bytes > block_bytes_max || here == nullptr || here->kept_bytes_ >= kept_bytes_max) return false;
    const std::size_t index = class_of(bytes);
    here->lists_[index] = new (block) Block{here->lists_[index]};
    here->kept_bytes_ += bytes_of(index);
    return true;
  }
  static constexpr std::size_t capacity_for(std::size_t bytes) {
    return bytes > block_bytes_max ? bytes : bytes_of(class_of(bytes));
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
  static constexpr std::size_t block_bytes_max = class_count * 16 - 8;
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
