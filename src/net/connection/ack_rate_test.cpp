#include "net/connection/ack_rate.hpp"

#include <gtest/gtest.h>

namespace meshmq::net {
namespace {

void read_every(AckRate& rate, TimePoint& now, Duration gap, int reads) {
  for (; reads > 0; --reads) rate.note_read(now += gap);
}

TEST(AckRate, RisesAndFallsAtDifferentRates) {
  AckRate rate;
  TimePoint now(Duration(1000));
  read_every(rate, now, Duration(3), 1000);
  EXPECT_FALSE(rate.high());
  read_every(rate, now, Duration(1), 64);
  EXPECT_TRUE(rate.high());
  read_every(rate, now, Duration(3), 1000);
  EXPECT_TRUE(rate.high());
  read_every(rate, now, Duration(5), 24);
  EXPECT_FALSE(rate.high());
}

TEST(AckRate, FallsInSilence) {
  AckRate rate;
  TimePoint now(Duration(1000));
  read_every(rate, now, Duration(0), 32);
  ASSERT_TRUE(rate.high());
  rate.pass_time(now + AckRate::window);
  rate.pass_time(now + 2 * AckRate::window);
  EXPECT_FALSE(rate.high());
}

}  // namespace
}  // namespace meshmq::net
