#include "net/loop/load_gauge.hpp"

#include <gtest/gtest.h>

namespace meshmq::net {
namespace {

class LoadGaugeTest : public ::testing::Test {
 protected:
  /// One second, in per cent.
  struct Second {
    std::uint64_t busy = 0;
    std::uint64_t cpu = 100;
    std::vector<std::uint64_t> solo = {0, 0, 0};
  };

  bool shares_after(const Second& second) {
    constexpr std::uint64_t percent_us = 10'000;
    reading.now_us += 100 * percent_us;
    reading.busy_us += second.busy * percent_us;
    reading.cpu_us += second.cpu * percent_us;
    for (std::size_t i = 0; i < second.solo.size(); ++i) reading.solo_us[i] += second.solo[i] * percent_us;
    gauge.judge(reading);
    return gauge.shares();
  }

  LoadGauge::Reading reading{.solo_us = {0, 0, 0}};
  LoadGauge gauge{{}, 0};
};

TEST_F(LoadGaugeTest, ChangesNothingBetweenItsLimits) {
  EXPECT_TRUE(shares_after({.busy = 60}));
  EXPECT_TRUE(shares_after({.busy = 75}));
  EXPECT_FALSE(shares_after({.busy = 90}));
  EXPECT_FALSE(shares_after({.busy = 75}));
}

TEST_F(LoadGaugeTest, WaitingForACoreIsNoLoad) {
  EXPECT_TRUE(shares_after({}));
  EXPECT_TRUE(shares_after({.busy = 100, .cpu = 10}));
}

TEST_F(LoadGaugeTest, TwoBusyClientsKeepOneThreadButThreeDoNot) {
  EXPECT_TRUE(shares_after({.busy = 150, .solo = {70, 0, 75}}));
  EXPECT_TRUE(shares_after({.busy = 99, .solo = {45, 0, 50}}));
  EXPECT_FALSE(shares_after({.busy = 99, .solo = {33, 33, 33}}));
}

TEST_F(LoadGaugeTest, ANodeWithManyConnectionsDoesNotBeginToShare) {
  reading.connections = 60'000;
  EXPECT_FALSE(shares_after({}));
}

}  // namespace
}  // namespace meshmq::net
