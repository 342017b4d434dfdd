#include "base/large_block_cache.hpp"

#include <gtest/gtest.h>

#include <cstring>
#include <string>

#include "base/byte_buffer.hpp"

namespace meshmq {
namespace {

constexpr std::size_t mebibyte = 1024 * 1024;

void keep_block_of(std::size_t bytes) {
  LargeBlockCache::release(LargeBlockCache::allocate(bytes), bytes);
}

TEST(LargeBlockCache, IsNotThereUnlessAThreadMakesOne) {
  keep_block_of(2 * mebibyte);
  EXPECT_EQ(LargeBlockCache::kept_bytes(), 0U);
}

TEST(LargeBlockCache, GivesABlockAgainForAboutItsSizeOnly) {
  const LargeBlockCache cache;
  keep_block_of(3'000'000);
  keep_block_of(2'000'000);
  EXPECT_EQ(LargeBlockCache::kept_bytes(), 5 * mebibyte);
  void* const again = std::memset(LargeBlockCache::allocate(3 * mebibyte), 'x', 3 * mebibyte);
  EXPECT_EQ(LargeBlockCache::kept_bytes(), 2 * mebibyte);
  LargeBlockCache::release(again, 3 * mebibyte);
}

TEST(LargeBlockCache, KeepsTheNewestBlocksWithinItsLimits) {
  const LargeBlockCache cache;
  for (std::size_t size = 1; size <= 10; ++size) keep_block_of(size * mebibyte);
  EXPECT_EQ(LargeBlockCache::kept_bytes(), (3 + 4 + 5 + 6 + 7 + 8 + 9 + 10) * mebibyte);
  keep_block_of(48 * mebibyte);
  keep_block_of(80 * mebibyte);
  EXPECT_EQ(LargeBlockCache::kept_bytes(), (10 + 48) * mebibyte);
}

TEST(LargeBlockCache, LetsGoWhenNobodyAsksAnyMore) {
  const LargeBlockCache cache;
  keep_block_of(mebibyte);
  const TimePoint now(Duration(10'000));
  LargeBlockCache::trim_if_idle(now);
  LargeBlockCache::trim_if_idle(now);
  EXPECT_EQ(LargeBlockCache::kept_bytes(), mebibyte)
      << "workers that share a thread have their ticks together";
  LargeBlockCache::trim_if_idle(now + LargeBlockCache::idle_time);
  EXPECT_EQ(LargeBlockCache::kept_bytes(), 0U);
}

TEST(LargeBlockCache, LendsAGrowingBufferWhatAnEarlierOneHad) {
  const LargeBlockCache cache;
  ByteBuffer().prepare(4 * mebibyte);
  ByteBuffer().prepare(32 * mebibyte);
  ByteBuffer buffer;
  buffer.append("head");
  buffer.append(std::string(mebibyte, 'x'));
  EXPECT_EQ(buffer.capacity(), 4 * mebibyte) << "a client that stalls holds no block far above its bytes";
  EXPECT_TRUE(buffer.bytes() == "head" + std::string(mebibyte, 'x'));
  EXPECT_EQ(LargeBlockCache::kept_bytes(), 32 * mebibyte);
}

}  // namespace
}  // namespace meshmq
