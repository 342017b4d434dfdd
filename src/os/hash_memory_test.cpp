#include "os/hash_memory.hpp"

#include <gtest/gtest.h>

namespace meshmq::os {
namespace {

TEST(HashMemory, IsWipedReusedAndReturned) {
  constexpr std::size_t bytes = 1 << 20;
  HashMemory memory;
  auto* block = static_cast<char*>(memory.take(bytes));
  const auto is_mapped = [block] { return ::msync(block, bytes, MS_ASYNC) == 0; };
  block[bytes - 1] = 'x';
  memory.give_back(block, bytes);
  ASSERT_TRUE(is_mapped());
  EXPECT_EQ(block[bytes - 1], 0);
  EXPECT_EQ(memory.take(bytes), block);
  memory.trim();
  ASSERT_TRUE(is_mapped()) << "it is in use";
  memory.give_back(block, bytes);
  memory.trim();
  EXPECT_FALSE(is_mapped());
}

}  // namespace
}  // namespace meshmq::os
