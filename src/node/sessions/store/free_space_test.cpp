#include "node/sessions/store/free_space.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

TEST(FreeSpaceTest, TheMarginGrowsWithTheBacklogUpToALimit) {
  constexpr std::uint64_t mb = FreeSpace::megabyte;
  EXPECT_EQ(FreeSpace().needed_for(15 * mb), 0U);
  EXPECT_EQ(FreeSpace{.has_reserve = false}.needed_for(15 * mb), 15 * mb);
  EXPECT_EQ(FreeSpace().needed_for(16 * mb), 16 * mb);
  EXPECT_EQ(FreeSpace().needed_for(1600 * mb), 164 * mb);
  EXPECT_EQ(FreeSpace().needed_for(100'000 * mb), 1024 * mb);
}

TEST(FreeSpaceTest, SmallChangesAreNotReported) {
  const FreeSpace told{1600};
  EXPECT_FALSE(told.differs_from({1500}));
  EXPECT_TRUE(told.differs_from({1499}));
  EXPECT_TRUE(told.differs_from({1800}));
  EXPECT_TRUE(told.differs_from({1600, false}));
}

}  // namespace
}  // namespace meshmq::node
