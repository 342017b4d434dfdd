#include "sinks/request_pace.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>

#include "base/random.hpp"

namespace meshmq::sinks {
namespace {

class RequestPaceTest : public ::testing::Test {
 protected:
  /// Works on an endless backlog for a minute. A request takes a millisecond.
  void run(const std::function<bool()>& accepts) {
    written = refused = given_up = 0;
    unsigned repeats = 0;
    for (const auto end = now + std::chrono::minutes(1); now < end; now = std::max(now, pace.next_at())) {
      const RequestPace::Time sent_at = now;
      pace.sent(now);
      now += std::chrono::milliseconds(1);
      if (accepts()) {
        pace.accepted(now);
        ++written;
        repeats = 0;
        continue;
      }
      ++refused;
      if (pace.refused({sent_at, repeats++}, now)) continue;
      ++given_up;
      repeats = 0;
    }
  }

  /// As nginx's limit_req without a burst.
  void run_limited(int per_second) {
    RequestPace::Time open_at = now;
    run([&] {
      if (now < open_at) return false;
      open_at = now + std::chrono::milliseconds(1000 / per_second);
      return true;
    });
  }

  RequestPace pace;
  RequestPace::Time now{std::chrono::hours(1)};
  int written = 0;
  int refused = 0;
  int given_up = 0;
};

TEST_F(RequestPaceTest, ComesCloseToALimitAndEndsWithIt) {
  for (const int per_second : {20, 4, 100}) {
    run_limited(per_second);
    EXPECT_GT(written, 50 * per_second);
    EXPECT_LT(refused, written / 2);
    EXPECT_EQ(given_up, 0);
  }
  run([] { return true; });
  EXPECT_FALSE(pace.is_active());
}

TEST_F(RequestPaceTest, StuckKeysHardlySlowTheOthers) {
  run([&] { return (written + given_up) % 10 != 9; });
  EXPECT_GT(written, 50'000);
}

TEST_F(RequestPaceTest, RandomRefusalsDoNotBringItToAHalt) {
  Random random(1);
  for (const unsigned percent : {5U, 20U, 30U, 50U}) {
    run([&] { return !random.percent(percent); });
    EXPECT_GT(written, 10'000) << percent;
  }
}

TEST_F(RequestPaceTest, OutagesParkedKeysAndSlowRefusalsDoNotStartIt) {
  EXPECT_FALSE(pace.refused({now}, now));
  pace.accepted(now);
  EXPECT_FALSE(pace.refused({now, 0, true}, now));
  EXPECT_FALSE(pace.refused({now - RequestPace::refusal_time_max}, now));
  EXPECT_TRUE(pace.refused({now}, now));
  EXPECT_FALSE(pace.refused({now, RequestPace::repeats_max}, now));
  EXPECT_FALSE(pace.is_active());
}

}  // namespace
}  // namespace meshmq::sinks
