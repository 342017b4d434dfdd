#include "base/large_block_cache.hpp"

#include <bit>
#include <cstdlib>
#include <utility>

#include "base/assert.hpp"

namespace meshmq {

namespace {

/// Messages of about one size fit each other's blocks, which are an eighth too large at most.
std::size_t capacity_for(std::size_t bytes) {
  const std::size_t step = std::bit_floor(bytes) / 8;
  return (bytes + step - 1) / step * step;
}

}  // namespace

LargeBlockCache::LargeBlockCache() {
  here = this;
}

LargeBlockCache::~LargeBlockCache() {
  trim();
  here = nullptr;
}

void* LargeBlockCache::allocate(std::size_t bytes) {
  const std::size_t capacity = capacity_for(bytes);
  void* block = take(capacity, capacity).data;
  if (block == nullptr) block = std::malloc(capacity);
  MESHMQ_ASSERT(block != nullptr, "out of memory for a large block");
  return block;
}

void LargeBlockCache::release(void* block, std::size_t bytes) {
  put({static_cast<char*>(block), capacity_for(bytes)});
}

LargeBlockCache::Block LargeBlockCache::take(std::size_t capacity_min, std::size_t capacity_max) {
  if (here == nullptr) return {};
  here->asked_ = true;
  Block best;
  for (const Block& block : here->blocks_) {
    const bool fits = block.capacity >= capacity_min && block.capacity <= capacity_max;
    if (fits && block.capacity >= best.capacity) best = block;
  }
  std::erase_if(here->blocks_, [&](const Block& block) { return block.data == best.data; });
  return best;
}

void LargeBlockCache::put(Block block) {
  if (here == nullptr || block.capacity > kept_bytes_max) return std::free(block.data);
  std::vector<Block>& blocks = here->blocks_;
  blocks.push_back(block);
  while (blocks.size() > kept_blocks_max || kept_bytes() > kept_bytes_max) {
    std::free(blocks.front().data);
    blocks.erase(blocks.begin());
  }
}

void LargeBlockCache::trim_if_idle(TimePoint now) {
  if (here == nullptr) return;
  if (std::exchange(here->asked_, false)) here->idle_since_ = now;
  if (now >= here->idle_since_ + idle_time) trim();
}

void LargeBlockCache::trim() {
  if (here == nullptr) return;
  for (const Block& block : here->blocks_) std::free(block.data);
  here->blocks_.clear();
}

std::size_t LargeBlockCache::kept_bytes() {
  if (here == nullptr) return 0;
  std::size_t bytes = 0;
  for (const Block& block : here->blocks_) bytes += block.capacity;
  return bytes;
}

}  // namespace meshmq
