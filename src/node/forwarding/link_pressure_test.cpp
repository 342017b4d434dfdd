#include "node/forwarding/link_pressure.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

class SlowLink : public ::testing::Test {
 protected:
  bool is_slow_after(Duration time, std::size_t percent) {
    pressure.observe(percent, 100, now += time);
    return pressure.is_slow();
  }

  LinkPressure pressure;
  TimePoint now{};
};

TEST_F(SlowLink, BurstsThatDrainAreNoCongestion) {
  for (const std::size_t percent : {150U, 150U, 50U, 150U, 150U, 0U, 90U, 90U, 90U})
    EXPECT_FALSE(is_slow_after(LinkPressure::burst_max / 2, percent));
}

TEST_F(SlowLink, StaysSlowWhileItKeepsRefilling) {
  EXPECT_FALSE(is_slow_after({}, 101));
  EXPECT_TRUE(is_slow_after(LinkPressure::burst_max, 90));
  for (const std::size_t percent : {0U, 51U, 0U})
    EXPECT_TRUE(is_slow_after(LinkPressure::recovery / 2, percent));
  EXPECT_FALSE(is_slow_after(LinkPressure::recovery / 2, 0));
}

}  // namespace
}  // namespace meshmq::node
