// What destinations remember of earlier refusals.

#include <gtest/gtest.h>

#include "sinks/narrowing.hpp"
#include "sinks/server_trials.hpp"
#include "sinks/unanswered_records.hpp"

namespace meshmq::sinks {
namespace {

TEST(ServerTrials, ComeInRoundsWhileNothingIsAccepted) {
  ServerTrials trials;
  ServerTrials::Time now;
  EXPECT_FALSE(trials.refused(now));
  now += ServerTrials::interval;
  for (unsigned i = 0; i < ServerTrials::round_size; ++i) EXPECT_TRUE(trials.refused(now));
  EXPECT_FALSE(trials.refused(now));
  trials.accepted();
  EXPECT_FALSE(trials.refused(now + ServerTrials::interval));
}

TEST(UnansweredRecords, AreForgottenAfterAMinute) {
  UnansweredRecords records;
  const UnansweredRecords::Time now;
  records.add(1, now);
  EXPECT_FALSE(records.contains(2, now));
  EXPECT_TRUE(records.contains(1, now + std::chrono::seconds(59)));
  EXPECT_FALSE(records.contains(1, now + std::chrono::seconds(60)));
}

TEST(AcceptedSize, IsKnownOnlyIfTheSizeExplainsAllRefusals) {
  Narrowing narrowing;
  narrowing.succeeded(50);
  EXPECT_EQ(narrowing.accepted_size(), 0U);
  narrowing.refused(100);
  EXPECT_EQ(narrowing.accepted_size(), 50U);
  narrowing.refused(25);
  EXPECT_EQ(narrowing.accepted_size(), 0U);
}

}  // namespace
}  // namespace meshmq::sinks
