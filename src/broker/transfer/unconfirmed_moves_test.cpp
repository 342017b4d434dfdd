// A failure brings back the state that a former owner has kept, and it is merged into the session that moved.

#include <gtest/gtest.h>

#include "broker/testing/moving_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

class UnconfirmedMove : public MovingSession {
 protected:
  template <class Action>
  void visit(const Action& action) {
    TestClient& client = h->connecting(durable("a"));
    write();
    action(client);
    write();
    client.ignores().vanishes();
    write();
  }
  /// Returns the snapshot that has left.
  std::string leave_and_take_back() {
    std::string snapshot = exported();
    transfer().take_back("a", false, h->now);
    return snapshot;
  }
  void arrive_and_unsubscribe(const std::string& snapshot) {
    arrives(snapshot);
    visit([](TestClient& client) { client.unsubscribes("t"); });
  }
  /// What the client gets after that merge and one more message.
  std::string after_merge_of(const std::string& snapshot) {
    EXPECT_TRUE(transfer().import(snapshot, h->now));
    h->run();
    h->delivers(letter("b"));
    return resumed();
  }
};

TEST_F(UnconfirmedMove, UndoesNoUnsubscribeEvenAfterAFailoverAndAnotherMove) {
  const std::string moved = leave_and_take_back();
  h->delivers(letter("a"));
  const std::string kept = exported();
  arrive_and_unsubscribe(moved);
  replica = disk;
  start_other_node();
  promote();
  arrives(exported());
  EXPECT_EQ(after_merge_of(kept), "");
}

TEST_F(UnconfirmedMove, BringsTheMessagesOfTheRemainingSubscriptions) {
  visit([](TestClient& client) { client.subscribes("+", 1); });
  const std::string moved = leave_and_take_back();
  h->delivers(letter("a"));
  const std::string kept = exported();
  arrive_and_unsubscribe(moved);
  EXPECT_EQ(after_merge_of(kept), "ab");
}

TEST_F(UnconfirmedMove, KeepsTheSubscriptionsOfAStateThatTheClientHasUsedSince) {
  const std::string moved = leave_and_take_back();
  visit([](TestClient& client) { client.subscribes("t", 2); });
  h->delivers(letter("a"));
  const std::string kept = exported();
  arrive_and_unsubscribe(moved);
  EXPECT_EQ(after_merge_of(kept), "ab");
}

TEST_F(UnconfirmedMove, LosesNothingOfAStateThatIsNoLongerRemembered) {
  const std::string moved = leave_and_take_back();
  h->delivers(letter("a"));
  const std::string kept = exported();
  arrive_and_unsubscribe(moved);
  for (int moves = 0; moves < 4; ++moves) arrive_and_unsubscribe(exported());
  EXPECT_EQ(after_merge_of(kept), "ab");
}

TEST_F(UnconfirmedMove, RepeatsNoQueuedMessageOfAGroup) {
  const auto queue_for_group = [this](std::string_view payload) {
    Outgoing outgoing{mqtt::Message::make(letter(payload)), {}, mqtt::QoS::at_least_once};
    outgoing.group = GroupName::make("$share/g/t");
    std::string relay;
    ByteWriter w(relay);
    write_outgoing(w, outgoing);
    arrives(exported());
    transfer().relayed("a", relay, Relayed::in_order, h->now);
    write();
    crash();  // forgets the IDs of the move
  };
  queue_for_group("x");
  const std::string moved = leave_and_take_back();
  queue_for_group("y");
  const std::string kept = exported();
  arrives(moved);
  transfer().arrival_over("a", h->now);
  ASSERT_TRUE(transfer().import(kept, h->now));
  EXPECT_EQ(resumed(), "xy");
}

TEST_F(UnconfirmedMove, LeavesNoPlaceholderBehindASessionThatMovesOn) {
  transfer().expected().expect(
      "a", transfer().expected().describe("a"), [] {}, h->now);
  h->run();
  (void)exported();
  transfer().end_leaving("a");
  h->run();
  EXPECT_FALSE(h->router.has_route("t"));
}

}  // namespace
}  // namespace meshmq::broker::testing
