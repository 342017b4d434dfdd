// A session accepts a hint for as long as one can exist.

#include "broker/testing/moving_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

class LongFault : public MovingSession {
 protected:
  LongFault() {
    const std::string snapshot = exported();
    start_node_with_short_timer();
    EXPECT_TRUE(transfer().import(snapshot, h->now).has_value());
    h->run();
    transfer().arrival_over("a", h->now);
    write();
  }

  /// The session itself expires after 100 seconds.
  void start_node_with_short_timer() {
    Config config;
    config.message_lateness_max = std::chrono::seconds(8);
    disk.clear();
    crash(config);
  }

  void outlast_timer(bool hints_may_exist) {
    h->broker.journal().set_all_members_run(!hints_may_exist);
    for (int round = 0; round < 20; ++round) {
      h->now.mono += h->config.message_lateness_max / 4;
      h->broker.tick(h->now);
      h->run();
      write();
    }
  }

  void replay(std::string_view payload) {
    transfer().follow({.node = h->config.node_name, .message = mqtt::Message::make(letter(payload))}, h->now);
  }
};

TEST_F(LongFault, AMoveIsRememberedUntilNoHintCanExist) {
  outlast_timer(true);
  replay("a");
  outlast_timer(false);
  replay("b");
  EXPECT_EQ(resumed(), "a");
}

TEST_F(LongFault, DormancyEndsOnTime) {
  start_node_with_short_timer();
  promote();
  transfer().arrival_over("a", h->now);
  ASSERT_TRUE(transfer().session_or_forwarder("a")->is_dormant());
  outlast_timer(true);
  const Session& promoted = *transfer().session_or_forwarder("a");
  EXPECT_FALSE(promoted.is_dormant());
  EXPECT_TRUE(promoted.arrival && promoted.arrival->former_owners.was_at("lost"));
}

TEST_F(LongFault, AMessageFromTheTimeOfAMoveIsRecognizedBeyondTheWindow) {
  const std::string snapshot = exported();
  disk.clear();
  crash({.dedup = {.session_ids = 1}});
  ASSERT_TRUE(transfer().import(snapshot, h->now));
  transfer().caught_up("a", h->now);
  for (const char* payload : {"a", "b", "c"}) h->delivers(letter(payload));
  replay("a");
  replay("d");
  EXPECT_EQ(resumed(), "abcd");
}

TEST(ManyFormerOwners, NoneIsForgotten) {
  FormerOwners owners;
  for (int node = 0; node < 40; ++node) {
    owners.leave(std::to_string(node));
    EXPECT_TRUE(owners.was_at("0"));
    EXPECT_EQ(owners.was_at("other"), node >= 16);
  }
}

}  // namespace
}  // namespace meshmq::broker::testing
