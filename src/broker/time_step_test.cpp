// What a step of node time does to offline sessions and their messages.

#include <gtest/gtest.h>

#include "broker/testing/broker_harness.hpp"

namespace meshmq::broker::testing {
namespace {

class TimeStepTest : public ::testing::Test {
 protected:
  static constexpr WallMillis downtime = 3'600'000;

  void sleeps(std::string_view client_id, std::uint32_t expiry_s) {
    h.connect({.clean_start = false, .client_id = client_id, .session_expiry_s = expiry_s})
        .subscribes("t", 1)
        .vanishes();
  }
  void arrives(std::string_view payload) {
    h.delivers({.topic = "t",
                .payload = payload,
                .qos = mqtt::QoS::at_least_once,
                .expiry_s = 100,
                .created_at = h.now.wall});
  }
  /// Returns the payload and the remaining expiry of each message.
  std::string wakes(std::string_view client_id) {
    std::string seen;
    h.connecting({.clean_start = false, .client_id = client_id}).reads([&](const mqtt::Packet& packet) {
      if (const auto* connack = std::get_if<mqtt::Connack>(&packet))
        seen += connack->session_present ? "resumed" : "new";
      if (const auto* publish = std::get_if<mqtt::Publish>(&packet))
        seen += " " + std::string(publish->payload) + ":" + std::to_string(publish->expiry_s);
    });
    return seen;
  }
  /// What is stamped from now on has the wrong time.
  void start_in_doubt() {
    h.advance(Duration(1000));
    from = h.now.wall;
  }
  void set_clock() {
    const WallMillis offset = h.now.wall + downtime - h.now.mono.time_since_epoch().count();
    h.broker.set_time({{.periods = {{from, h.now.wall, downtime}}},
                       TimeStep{.by = downtime, .from = from, .until = h.now.wall, .offset = offset}},
                      h.now);
    h.now.wall += downtime;
    h.advance(Duration(10'000));
  }

  Harness h;
  WallMillis from = 0;
};

TEST_F(TimeStepTest, OnlyOlderSessionsCountTheDowntime) {
  h.advance(Duration(1000));
  sleeps("older", 100);
  start_in_doubt();
  sleeps("newer", 100);
  set_clock();
  EXPECT_EQ(wakes("older"), "new");
  EXPECT_EQ(wakes("newer"), "resumed");
}

TEST_F(TimeStepTest, OnlyOlderMessagesCountTheDowntimeAndTheOthersExpireInTime) {
  sleeps("early", 100'000);
  sleeps("late", 100'000);
  arrives("older");
  start_in_doubt();
  arrives("newer");
  set_clock();
  EXPECT_EQ(wakes("early"), "resumed newer:90");
  h.advance(Duration(90'000));
  EXPECT_EQ(wakes("late"), "resumed");
}

}  // namespace
}  // namespace meshmq::broker::testing
