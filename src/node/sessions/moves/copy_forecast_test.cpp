// A copy that can finish is never cancelled.

#include <gtest/gtest.h>

#include "node/sessions/moves/copy_forecast.hpp"

namespace meshmq::node {
namespace {

class CopyForecastTest : public ::testing::Test {
 protected:
  /// At 1,000 bytes per second.
  bool copies(int pages) {
    bool measured = false;
    for (; pages > 0; --pages) {
      progress.page_bytes += 100;
      now += Duration(100);
      measured = forecast.observe(progress, now);
    }
    return measured;
  }

  CopyForecast forecast;
  CopyProgress progress;
  TimePoint now{};
};

TEST_F(CopyForecastTest, GivesUpOnlyWhatClearlyExceedsTheTime) {
  EXPECT_FALSE(copies(20));
  ASSERT_TRUE(copies(1));
  EXPECT_TRUE(forecast.hopeless({{"close", "b", 11'000}}, Duration(10'000)).empty());
  EXPECT_EQ(forecast.hopeless({{"large", "b", 9000}, {"small", "b", 5000}}, Duration(10'000)),
            std::vector<std::string>{"large"});
}

TEST_F(CopyForecastTest, MeasuresAgainAfterAStallOrAnotherSession) {
  ASSERT_TRUE(copies(30));
  now += CopyForecast::measuring_time;
  EXPECT_FALSE(copies(20));
  ASSERT_TRUE(copies(1));
  ++progress.snapshots;
  EXPECT_FALSE(copies(20));
}

}  // namespace
}  // namespace meshmq::node
