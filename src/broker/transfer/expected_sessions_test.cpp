// A session that was expected needs no relays to get its messages in order.

#include <gtest/gtest.h>

#include "broker/testing/moving_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

/// The snapshot has "a". The new owner has got "a" and "b" before the session.
class ExpectedSession : public MovingSession {
 protected:
  ExpectedSession() {
    const std::string subscriptions = transfer().expected().describe("a");
    h->delivers(letter("a"));
    snapshot = exported();
    start_other_node();
    transfer().expected().expect(
        "a", subscriptions, [this] { routed = true; }, h->now);
    EXPECT_FALSE(routed);
    h->run();
    for (const char* payload : {"a", "b"}) h->delivers(letter(payload));
  }
  void arrive() {
    ASSERT_TRUE(transfer().import(snapshot, h->now));
    h->run();
    h->delivers(letter("c"));
  }

  std::string snapshot;
  bool routed = false;
};

TEST_F(ExpectedSession, GetsWhatWasRoutedAfterItsSnapshot) {
  EXPECT_TRUE(routed);
  arrive();
  EXPECT_TRUE(h->router.has_route("t"));
  EXPECT_EQ(resumed(), "abc");
}

TEST_F(ExpectedSession, KeepsThatThroughACrash) {
  arrive();
  write();
  crash();
  EXPECT_EQ(resumed(), "abc");
}

TEST_F(ExpectedSession, TakesARelayedCopyOnlyOnce) {
  arrive();
  std::string relay;
  ByteWriter w(relay);
  write_outgoing(w, {mqtt::Message::make(letter("b")), {}, mqtt::QoS::at_least_once});
  transfer().relayed("a", relay, Relayed::in_order, h->now);
  EXPECT_EQ(resumed(), "abc");
}

TEST_F(ExpectedSession, LeavesTheMessagesOfALostNodeToItsFormerOwner) {
  transfer().expected().forget_origin(0);
  arrive();
  EXPECT_EQ(resumed(), "ac");
}

TEST_F(ExpectedSession, LeavesNoRouteIfItNeverArrives) {
  EXPECT_TRUE(h->router.has_route("t"));
  h->advance(ExpectedSessions::lifetime);
  EXPECT_FALSE(h->router.has_route("t"));
}

}  // namespace
}  // namespace meshmq::broker::testing
