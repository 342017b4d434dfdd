#include "sinks/write_size.hpp"

#include <gtest/gtest.h>

namespace meshmq::sinks {
namespace {

TEST(WriteSizeTest, GrowsBackWithoutAnotherTimeout) {
  WriteSize size(Duration(10'000));
  size.timed_out(500);
  for (int i = 0; i < 100; ++i) {
    const Duration time(size.limit() * 30);
    ASSERT_LT(time.count(), 10'000);
    size.written(size.limit(), time);
  }
  EXPECT_GT(size.limit(), 200U);
}

TEST(WriteSizeTest, ShrinksOnlyIfAWriteIsLate) {
  WriteSize size(Duration(1000));
  size.written(500, Duration(900));
  EXPECT_GE(size.limit(), 500U);
  size.written(500, Duration(2000));
  EXPECT_LT(size.limit(), 250U);
  size.written(1, Duration(60'000));
  EXPECT_EQ(size.limit(), 1U);
}

}  // namespace
}  // namespace meshmq::sinks
