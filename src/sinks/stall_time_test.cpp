#include "sinks/stall_time.hpp"

#include <gtest/gtest.h>

namespace meshmq::sinks {
namespace {

TEST(StallTime, AllowsForALargeBatchAndForAServerWhileItIsSlow) {
  StallTime stall;
  EXPECT_EQ(stall.limit(0), Duration(500));
  EXPECT_EQ(stall.limit(64'000), Duration(2500));
  stall.note_success(Duration(3000));
  EXPECT_EQ(stall.limit(0), Duration(6000));
  for (int i = 0; i < 4; ++i) stall.note_success(Duration(5));
  EXPECT_EQ(stall.limit(0), Duration(500));
}

}  // namespace
}  // namespace meshmq::sinks
