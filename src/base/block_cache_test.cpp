#include "base/block_cache.hpp"

#include <gtest/gtest.h>

#include <cstring>
#include <vector>

namespace meshmq {
namespace {

void use_and_release(std::size_t count, std::size_t bytes) {
  std::vector<void*> blocks(count);
  for (void*& block : blocks) block = std::memset(BlockCache::allocate(bytes), 'x', bytes);
  for (void* block : blocks) BlockCache::release(block, bytes);
}

TEST(BlockCache, IsNotThereUnlessAThreadMakesOne) {
  use_and_release(10, 100);
  EXPECT_EQ(BlockCache::kept_bytes(), 0U);
}

TEST(BlockCache, KeepsSmallBlocksOfAnySizeUpToItsLimit) {
#ifdef __SANITIZE_ADDRESS__
  constexpr std::size_t limit = 0;
#else
  constexpr std::size_t limit = BlockCache::kept_bytes_max;
#endif
  const BlockCache cache;
  for (std::size_t bytes = 1; bytes < 2000; ++bytes) use_and_release(3, bytes);
  use_and_release(20'000, 100);
  EXPECT_GE(BlockCache::kept_bytes(), limit);
  EXPECT_LT(BlockCache::kept_bytes(), limit + 200);
  BlockCache::trim();
  use_and_release(1, 2000);
  EXPECT_EQ(BlockCache::kept_bytes(), 0U);
}

TEST(BlockCache, ReusesABlockOnlyForSizesThatFitIntoIt) {
  const BlockCache cache;
  for (std::size_t freed = 0; freed < 1100; ++freed) {
    ASSERT_GE(BlockCache::capacity_for(freed), freed);
    BlockCache::release(BlockCache::allocate(freed), freed);
    EXPECT_EQ(BlockCache::reuse(BlockCache::capacity_for(freed) + 1), nullptr);
    // Rounding up must not wrap around.
    EXPECT_EQ(BlockCache::reuse(SIZE_MAX), nullptr);
    BlockCache::trim();
  }
}

}  // namespace
}  // namespace meshmq
