#include "net/loop/wake_moderation.hpp"

#include <gtest/gtest.h>

namespace meshmq::net {
namespace {

class WakeModerationTest : public ::testing::Test {
 protected:
  /// Returns the pause behind one turn.
  std::uint64_t turn(const TurnReads& reads, std::uint64_t length_us = 20) {
    moderation.note_turn(reads, now_us, now_us + length_us);
    return moderation.take_pause_us();
  }
  /// For 30 ms, so many clients speak one after the other. Returns the last pause.
  std::uint64_t speak(std::uint32_t clients, std::uint64_t distance_us) {
    std::uint64_t pause_us = 0;
    for (std::uint32_t i = 0; i < 30'000 / distance_us; ++i, now_us += distance_us) {
      TurnReads reads;
      reads.add(broker::ConnId(i % clients));
      pause_us = turn(reads);
    }
    return pause_us;
  }

  WakeModeration moderation;
  std::uint64_t now_us = 1'000'000;
};

TEST_F(WakeModerationTest, ACrowdThatSpeaksOftenSharesWakesUntilItCalmsDown) {
  EXPECT_EQ(speak(200, 25), WakeModeration::interval_us - 20);
  EXPECT_EQ(speak(200, 125), 0U);
}

TEST_F(WakeModerationTest, AFewFastClientsNeverWait) {
  EXPECT_EQ(speak(20, 25), 0U);
}

TEST_F(WakeModerationTest, NoPauseFollowsALongTurnANewcomerOrAWakeWithoutATurn) {
  speak(200, 25);
  EXPECT_EQ(turn({}, 100), 0U);
  EXPECT_EQ(turn({}, 5000), 0U);
  speak(200, 25);
  EXPECT_EQ(turn({.newcomers = true}), 0U);
  EXPECT_NE(turn({}), 0U);
  EXPECT_EQ(moderation.take_pause_us(), 0U);
}

}  // namespace
}  // namespace meshmq::net
