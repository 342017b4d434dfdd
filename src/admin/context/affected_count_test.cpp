#include "admin/context/affected_count.hpp"

#include <gtest/gtest.h>

namespace meshmq::admin {
namespace {

TEST(CountAllowance, RunsOneCountAtATime) {
  CountAllowance allowance;
  EXPECT_TRUE(allowance.try_begin({}));
  EXPECT_FALSE(allowance.try_begin({}));
  allowance.end({});
  EXPECT_TRUE(allowance.try_begin({}));
}

TEST(CountAllowance, ASeriesSpendsATenthOfItsTime) {
  CountAllowance allowance;
  int counted = 0;
  TimePoint now{};
  for (int change = 0; change < 1000; ++change) {
    const bool counts = allowance.try_begin(now);
    now += Duration(100);
    if (counts) allowance.end(now);
    if (counts) ++counted;
  }
  EXPECT_NEAR(counted, 110, 3);
}

}  // namespace
}  // namespace meshmq::admin
