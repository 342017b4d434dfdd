#pragma once
// A byte buffer that the kernel or an encoder writes in place.

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <string_view>
#include <utility>

#include "base/assert.hpp"
#include "base/bytes.hpp"
#include "base/large_block_cache.hpp"

namespace meshmq {

/// Spare capacity is not initialized, and a large buffer grows without a copy (realloc).
/// Thread rule: one owner.
class ByteBuffer {
 public:
  ByteBuffer() = default;
  ByteBuffer(ByteBuffer&& other) noexcept : block_(std::exchange(other.block_, {})) {}
  ByteBuffer& operator=(ByteBuffer&& other) noexcept {
    std::swap(block_, other.block_);
    return *this;
  }
  ~ByteBuffer() {
    is_large(block_.capacity) ? LargeBlockCache::put({block_.data, block_.capacity}) : std::free(block_.data);
  }

  /// The view lives until the next change.
  std::string_view bytes() const { return {block_.data, block_.size}; }
  char* data() { return block_.data; }
  std::size_t capacity() const { return block_.capacity; }

  /// Returns space for `count` more bytes; commit() reports how many were written.
  char* prepare(std::size_t count) {
    if (block_.size + count > block_.capacity) grow(std::max(block_.size + count, 2 * block_.capacity));
    return block_.data + block_.size;
  }
  void commit(std::size_t count) { block_.size += count; }
  void append(std::string_view more) {
    put_bytes(prepare(more.size()), more);
    commit(more.size());
  }
  /// Takes bytes off the front; the rest moves there.
  void consume(std::size_t count) {
    block_.size -= count;
    if (count != 0) std::memmove(block_.data, block_.data + count, block_.size);
  }
  void clear() { block_.size = 0; }

 private:
  struct Block {
    char* data = nullptr;
    std::size_t size = 0;
    std::size_t capacity = 0;
  };

  static bool is_large(std::size_t capacity) { return capacity >= LargeBlockCache::block_bytes_min; }

  /// Reuses a cached block, whose pages are already mapped. It is not much larger than needed, because a
  /// client may stall.
  bool move_to_kept_block(std::size_t capacity) {
    constexpr std::size_t excess_max = 8;
    const auto kept = LargeBlockCache::take(capacity, excess_max * capacity);
    if (kept.data == nullptr) return false;
    put_bytes(kept.data, bytes());
    std::free(block_.data);
    block_ = {kept.data, block_.size, kept.capacity};
    return true;
  }

  void grow(std::size_t capacity) {
    if (is_large(capacity) && move_to_kept_block(capacity)) return;
    void* const grown = std::realloc(block_.data, capacity);
    MESHMQ_ASSERT(grown != nullptr, "out of memory for a buffer");
    block_ = {static_cast<char*>(grown), block_.size, capacity};
  }

  Block block_;
};

}  // namespace meshmq
