#include "rest/monitor/counter_rates.hpp"

#include <gtest/gtest.h>

namespace meshmq::rest {
namespace {

TEST(CounterRates, FollowACounterThroughAResetUntilItIsGone) {
  CounterRates rates;
  TimePoint now{};
  const auto sample = [&](std::uint64_t count) {
    rates.sample({{"a", count}}, now += std::chrono::seconds(5));
    return rates.of("a");
  };
  EXPECT_EQ(sample(1000).peak, 0);
  EXPECT_EQ(sample(1050).current, 10);
  EXPECT_EQ(sample(1050).average, 5);
  EXPECT_EQ(sample(10).current, 2);
  for (int i = 0; i < 400; ++i) sample(10);
  EXPECT_LT(rates.of("a").average, 0.001);
  EXPECT_EQ(rates.of("a").peak, 10);
  rates.sample({}, now + std::chrono::seconds(5));
  EXPECT_EQ(rates.of("a").peak, 0);
}

}  // namespace
}  // namespace meshmq::rest
