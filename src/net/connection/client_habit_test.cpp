#include "net/connection/client_habit.hpp"

#include <gtest/gtest.h>

#include <string>

#include "net/testing/raw_client.hpp"

namespace meshmq::net {
namespace {

TEST(ClientHabit, ASubscriberThatAcknowledgesIsKnownByItsFirstPuback) {
  Habit habit = habit_after(Habit::unknown, {});
  EXPECT_EQ(habit, Habit::unknown);
  habit = habit_after(habit, {.bytes = testing::connect_packet("c"), .answered = true});
  habit = habit_after(habit, {.bytes = testing::subscribe_packet(1, "t", 1)});
  habit = habit_after(habit, {.bytes = testing::pingreq_packet(), .answered = true});
  EXPECT_EQ(habit, Habit::listens);
  EXPECT_EQ(habit_after(habit, {.bytes = testing::puback_packet(1)}), Habit::acknowledges);
}

TEST(ClientHabit, PubacksOfAnyFormAndPingsKeepIt) {
  const std::string with_reason("\x40\x04\x00\x02\x00\x00", 6);
  EXPECT_EQ(habit_after(Habit::acknowledges, {testing::puback_packet(1) + with_reason, false, true}),
            Habit::acknowledges);
  EXPECT_EQ(habit_after(Habit::acknowledges, {with_reason + testing::pingreq_packet(), true, true}),
            Habit::acknowledges);
}

TEST(ClientHabit, WhatMayHaveWaitedInVainEndsItForGood) {
  const std::string puback = testing::puback_packet(1);
  const std::string pubrec("\x50\x02\x00\x01", 4);
  for (const std::string& packet : {testing::publish_packet("t", "x"), testing::subscribe_packet(1, "t", 1),
                                    pubrec, testing::disconnect_packet()})
    EXPECT_EQ(habit_after(Habit::acknowledges, {puback + packet, false, true}), Habit::speaks);
  EXPECT_EQ(habit_after(Habit::acknowledges, {.bytes = puback, .answered = true}), Habit::speaks);
  EXPECT_EQ(habit_after(Habit::speaks, {.bytes = puback}), Habit::speaks);
}

}  // namespace
}  // namespace meshmq::net
