// Wills and messages that return to a session after a failure.

#include <gtest/gtest.h>

#include "broker/testing/moving_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

class LateMessages : public MovingSession {
 protected:
  void offer_again(std::string_view payload) {
    mqtt::MessageParts parts = letter(payload);
    parts.sequenced = false;
    transfer().follow({0, std::string(FormerOwners::anywhere), mqtt::Message::make(parts)}, h->now);
  }
  /// As the last connection of "a" would have replicated it. This exports the session.
  mqtt::MessagePtr will_after_move() {
    const std::string snapshot = exported();
    Session session;
    apply_attributes(snapshot_attributes(snapshot), session);
    arrives(snapshot);
    return mqtt::Message::make({.topic = "w", .payload = "gone", .id = session.connection_id()});
  }
};

TEST_F(LateMessages, ARepeatedOneReachesASessionOnlyIfItHasMovedInWithoutIt) {
  offer_again("a");
  arrives(exported());
  h->delivers(letter("b"));
  transfer().arrival_over("a", h->now);
  offer_again("b");
  offer_again("c");
  EXPECT_EQ(resumed(), "bc");
}

TEST_F(LateMessages, OneThatIsRoutedAgainUnannouncedReachesACleanSessionOnce) {
  TestClient& client = h->connect("clean").subscribes("t", 0).ignores();
  mqtt::MessageParts parts = letter("a");
  parts.qos = mqtt::QoS::exactly_once;
  h->delivers(parts);
  parts.sequenced = false;
  h->delivers(parts);
  int packets = 0;
  client.reads([&](const mqtt::Packet&) { ++packets; });
  EXPECT_EQ(packets, 1);
}

TEST_F(LateMessages, ARestoredSessionTakesTheHintsOfThePromotedOneThatItAbsorbs) {
  crash();
  transfer().hold_for_restored(true, h->now);
  transfer().hold_for_restored(false, h->now);
  promote();
  transfer().follow({0, "lost", mqtt::Message::make(letter("a"))}, h->now);
  EXPECT_EQ(resumed(), "a");
}

TEST_F(LateMessages, APartitionedSessionTakesTheHintsOfThePromotedOneThatItAbsorbs) {
  promote();
  transfer().follow({0, "lost", mqtt::Message::make(letter("a"))}, h->now);
  EXPECT_EQ(resumed(), "a");
}

TEST_F(LateMessages, AMergeRemembersOnlyThoseOfTheSessionsFilters) {
  h->connect("other").subscribes("u", 0).ignores();
  h->delivers(letter("a"));
  mqtt::MessageParts unrelated = letter("b");
  unrelated.topic = "u";
  h->delivers(unrelated);
  promote();
  MessageIds remembered;
  h->broker.dispatcher().for_each_copy(
      mqtt::Message::make(letter("c")),
      [&](Session& session, const Outgoing&) { remembered = session.arrival->received.before_merge().ids; });
  EXPECT_EQ(remembered, MessageIds{letter("a").id});
}

TEST_F(LateMessages, HintsGoFirstHoweverLongAPromotionTakes) {
  start_other_node();
  promote();
  h->delivers(letter("b"));
  h->advance(3 * ArrivalBuffer::buffering_max);
  transfer().follow({0, "lost", mqtt::Message::make(letter("a"))}, h->now);
  EXPECT_EQ(resumed(), "ab");
}

TEST_F(LateMessages, AreMergedAfterAPauseForASessionThatNeverMoved) {
  transfer().hold_for_restored(true, h->now);
  for (const char* payload : {"b", "a"}) h->delivers(letter(payload));
  transfer().hold_for_restored(false, h->now);
  EXPECT_EQ(resumed(), "ab");
}

TEST_F(LateMessages, OneThatWasHeldAndSentSurvivesACrashBeforeItsWindowIsWritten) {
  arrives(exported());
  h->delivers(letter("a"));
  write();
  crash();
  EXPECT_EQ(resumed(), "a");
  write();
  std::erase_if(disk, [](const auto& row) { return row.first[0] == static_cast<char>(RowKind::window); });
  crash();
  EXPECT_EQ(resumed(), "a");
}

TEST_F(LateMessages, ARestoredWillIsStoredAndKeepsItsDelay) {
  const mqtt::MessagePtr will = will_after_move();
  h->broker.life().restore_will("a", *will, 20);
  write();
  crash();
  TestClient& watcher = h->connect("watcher").subscribes("w", 0).ignores();
  h->advance(std::chrono::seconds(18));
  EXPECT_EQ(watcher.receives(), "");
  h->advance(std::chrono::seconds(3));
  EXPECT_NE(watcher.receives().find("gone"), std::string::npos);
}

TEST_F(LateMessages, TheWillOfAnEarlierConnectionIsNotRestored) {
  const mqtt::MessagePtr will = will_after_move();
  reader("a").vanishes();
  h->broker.life().restore_will("a", *will, 20);
  EXPECT_TRUE(h->router.wills.empty());
}

TEST_F(LateMessages, AResumedRecordGetsANewTimeOnlyForOlderNodes) {
  for (const bool older : {false, true}) {
    mqtt::MessageParts parts = letter(older ? "b" : "a", -5000);
    parts.expiry_s = 2;
    h->broker.publishing().older_nodes().present = older;
    h->broker.publishing().resume_inbound_qos2({0, mqtt::Message::make(parts)}, h->now);
  }
  EXPECT_EQ(resumed(), "b");
}

}  // namespace
}  // namespace meshmq::broker::testing
