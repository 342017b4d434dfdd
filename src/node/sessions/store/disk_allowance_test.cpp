#include "node/sessions/store/disk_allowance.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {

namespace {

/// All sizes are megabytes.
class StreamDisk : public ::testing::Test {
 protected:
  /// Trims until the allowance is stable, and returns the remaining history.
  std::uint64_t with_free(std::uint64_t free, Duration later = {}) {
    constexpr std::uint64_t unit = FreeSpace::megabyte;
    now += later;
    for (int i = 0; i < 10; ++i) {
      allowed =
          disk.update({{free * unit}, streams * unit, others * unit, has_surplus, is_failing}, now) / unit;
      streams = std::min(streams, allowed);
    }
    return streams;
  }

  DiskAllowance disk;
  TimePoint now{};
  std::uint64_t streams = 200, others = 0, allowed = 0;
  bool has_surplus = false, is_failing = false;
  const Duration minute = DiskAllowance::compaction_wait;
};

TEST_F(StreamDisk, ADiskThatIsBrieflyFullOnlyStopsTheGrowth) {
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(with_free(0, minute), 200U);
    EXPECT_EQ(with_free(25, minute / 2), 200U);
    EXPECT_EQ(with_free(100), 200U);
    EXPECT_EQ(allowed, 200U);
  }
  with_free(500);
  EXPECT_GT(allowed, 1000U);
}

TEST_F(StreamDisk, ADiskThatStaysFullGetsRoomForNewMessages) {
  with_free(20);
  EXPECT_EQ(with_free(20, minute), 172U);
  EXPECT_EQ(with_free(48, minute), 172U);
  EXPECT_EQ(allowed, 172U);
}

TEST_F(StreamDisk, TheMarginOfOtherBacklogsIsTrimmedOnceAndInAdvance) {
  others = 40;
  EXPECT_EQ(with_free(60), 200U);
  EXPECT_EQ(with_free(45), 185U);
  EXPECT_EQ(with_free(60), 185U);
  EXPECT_EQ(with_free(45), 170U) << "the space that had returned was taken again";
  EXPECT_EQ(with_free(45, minute), 155U) << "the space did not return";
  is_failing = true;
  EXPECT_EQ(with_free(45, minute), 155U);
}

TEST_F(StreamDisk, HistoryThatExpiredEarlierDoesNotCountAsTrimmed) {
  others = 40;
  with_free(60);
  streams = 100;
  EXPECT_EQ(with_free(45, minute), 85U);
}

TEST_F(StreamDisk, AHistoryThatCannotEndTheShortageIsKept) {
  streams = 25;
  others = 60;
  EXPECT_EQ(with_free(5), 25U);
  EXPECT_EQ(with_free(5, 10 * minute), 25U);
}

TEST_F(StreamDisk, GrowingBacklogsDisplaceAllButTheMinimum) {
  with_free(200);
  others = 50;
  EXPECT_EQ(with_free(200), 150U);
  others = 300;
  EXPECT_EQ(with_free(200), 8U);
}

TEST_F(StreamDisk, HistoryGoesBeforeASurplus) {
  others = 1000;
  has_surplus = true;
  EXPECT_EQ(with_free(3000), 200U);
  EXPECT_EQ(with_free(2950), 150U);
}

}  // namespace

}  // namespace meshmq::node
