// A session gets a message directly, and then as a hint for a node that it has left.

#include <gtest/gtest.h>

#include "broker/testing/moving_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

class ReturnedSession : public MovingSession {
 protected:
  ReturnedSession() { leave_and_return(); }
  void pass_barrier() {
    ASSERT_TRUE(transfer().arrivals().begin_barrier());
    transfer().arrivals().end_barrier();
  }
  void leave_and_return() {
    arrives(exported());
    transfer().arrival_over("a", h->now);
  }
  void replay(std::string_view payload, bool came_directly = true) {
    transfer().follow({.node = h->config.node_name,
                       .message = mqtt::Message::make(letter(payload)),
                       .came_directly = came_directly},
                      h->now);
  }
};

// Nothing has delivered "c" in these tests, so that its ID cannot be the reason for skipping it.
TEST_F(ReturnedSession, TakesOnlyTheHintsFromBeforeItsReturn) {
  pass_barrier();
  h->delivers(letter("b"));
  for (const char* payload : {"a", "c"}) replay(payload);
  EXPECT_EQ(resumed(), "ba");
}

TEST_F(ReturnedSession, TrustsNoMessageThatMayBeOlderThanItsRoutes) {
  ASSERT_TRUE(transfer().arrivals().begin_barrier());
  h->delivers(letter("b"));
  transfer().arrivals().end_barrier();
  replay("c");
  EXPECT_EQ(resumed(), "bc");
}

TEST_F(ReturnedSession, TrustsNoBarrierThatBeganBeforeItsRoutes) {
  ASSERT_TRUE(transfer().arrivals().begin_barrier());
  leave_and_return();
  transfer().arrivals().end_barrier();
  h->delivers(letter("b"));
  replay("c");
  EXPECT_EQ(resumed(), "bc");
}

TEST_F(ReturnedSession, TrustsNoMessageOfQos0) {
  pass_barrier();
  mqtt::MessageParts late = letter("b");
  late.qos = mqtt::QoS::at_most_once;
  h->delivers(late);
  replay("c");
  EXPECT_TRUE(resumed().ends_with('c'));
}

TEST_F(ReturnedSession, TakesAHintThatWasNotSentToItsNode) {
  pass_barrier();
  h->delivers(letter("b"));
  replay("c", false);
  EXPECT_EQ(resumed(), "bc");
}

TEST_F(ReturnedSession, TakesTheHintsAfterLeavingAgain) {
  pass_barrier();
  h->delivers(letter("b"));
  leave_and_return();
  pass_barrier();
  replay("c");
  EXPECT_EQ(resumed(), "bc");
}

TEST_F(ReturnedSession, TakesTheHintsAfterAMerge) {
  pass_barrier();
  h->delivers(letter("b"));
  promote();
  replay("c");
  EXPECT_EQ(resumed(), "bc");
}

TEST_F(ReturnedSession, CountsTheSequencesThatItCannotRemember) {
  pass_barrier();
  mqtt::MessageParts parts = letter("a");
  for (std::size_t i = 0; i <= Residence::sequences_max; ++i) {
    parts.id += 2 * MessageCut::span;
    h->delivers(parts);
  }
  EXPECT_EQ(h->broker.metrics().session_dedup_overflow, 1U);
}

}  // namespace
}  // namespace meshmq::broker::testing
