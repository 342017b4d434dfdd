#include "node/forwarding/clock_offset.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

class ClockOffsetTest : public ::testing::Test {
 protected:
  /// Receives one frame per second, and returns the estimate.
  WallMillis after(int seconds, WallMillis difference) {
    for (; seconds > 0; --seconds) {
      now.mono += std::chrono::seconds(1);
      now.wall += 1000;
      offset.observe(now.wall - difference, now);
    }
    return offset.ahead();
  }

  Now now{};
  ClockOffset offset;
};

TEST_F(ClockOffsetTest, IgnoresDelayedFrames) {
  EXPECT_EQ(after(59, 10), 10);
  EXPECT_EQ(after(30, 3000), 10);
}

TEST_F(ClockOffsetTest, IgnoresADelayedFrameAfterALongSilence) {
  after(1, 10);
  now.mono += std::chrono::hours(1);
  EXPECT_EQ(after(1, 3000), 10);
}

TEST_F(ClockOffsetTest, FollowsASmallCorrectionWithinTwoMinutes) {
  after(1, 10);
  EXPECT_EQ(after(120, 3000), 3000);
}

TEST_F(ClockOffsetTest, FollowsALargeStepAtOnce) {
  after(1, 10);
  EXPECT_EQ(after(1, 6000), 6000);
  EXPECT_EQ(after(1, -9000), -9000);
}

TEST_F(ClockOffsetTest, TakesNoExpectedDelayForAStep) {
  after(1, 10);
  offset.observe(now.wall - 19'000, now, std::chrono::seconds(20));
  EXPECT_EQ(offset.ahead(), 10);
  offset.observe(now.wall - 21'000, now, std::chrono::seconds(20));
  EXPECT_EQ(offset.ahead(), 21'000);
}

}  // namespace
}  // namespace meshmq::node
