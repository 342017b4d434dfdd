// A session accepts each message once, whatever its subscriptions and however often hints are replayed.

#include <gtest/gtest.h>

#include "broker/testing/moving_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

class ExactlyOnce : public MovingSession {
 protected:
  /// The client does not acknowledge what it receives meanwhile.
  void subscribe(std::string_view filter, std::uint32_t identifier) {
    TestClient& client = h->connecting(durable("a"));
    write();
    client.subscribes({.filter = filter, .qos = mqtt::QoS::exactly_once}, identifier);
    write();
    client.ignores().vanishes();
    write();
  }
  mqtt::MessageParts once(std::string_view payload) {
    mqtt::MessageParts parts = letter(payload);
    parts.qos = mqtt::QoS::exactly_once;
    return parts;
  }
  /// A letter is also the number of its hint. Run 0 has no numbers.
  void replay(std::string_view letters, std::uint64_t run) {
    for (const char& one : letters)
      transfer().follow({0, "lost", mqtt::Message::make(once({&one, 1}))}, h->now,
                        {run == 0 ? 0U : 7U, static_cast<std::uint64_t>(one), run});
  }
  void fail_over() {
    replica = std::exchange(disk, {});
    crash(forgetful);
    promote();
    transfer().arrival_over("a", h->now);
    write();
  }

  Config forgetful{.dedup = {.session_ids = 1, .outbox_ranges = 2}};
};

TEST_F(ExactlyOnce, UnderANewSubscriptionIdentifier) {
  subscribe("t", 1);
  fail_over();
  replay("a", 0);
  subscribe("t", 2);
  replay("a", 0);
  EXPECT_EQ(resumed(), "a");
}

TEST_F(ExactlyOnce, ForEachOfTwoIdentifiers) {
  subscribe("t", 1);
  subscribe("+", 2);
  arrives(exported());
  h->delivers(once("a"));
  transfer().arrival_over("a", h->now);
  subscribe("+", 3);
  h->delivers(once("a"));
  h->delivers(once("b"));
  EXPECT_EQ(resumed(), "aabb");
}

TEST_F(ExactlyOnce, AMergeKeepsTheCopiesOfBothIdentifiers) {
  subscribe("t", 1);
  subscribe("+", 2);
  h->delivers(once("a"));
  const std::string older = exported();
  start_other_node();
  subscribe("u", 0);
  ASSERT_TRUE(transfer().import(older, h->now));
  EXPECT_EQ(resumed(), "aa");
}

TEST_F(ExactlyOnce, TheIdsOfOlderNodesAreWrittenForThemAndRecognized) {
  subscribe("t", 1);
  h->broker.journal().set_legacy_ids(true);
  h->delivers(once("a"));
  write();
  std::string& ids = disk.lower_bound(row_key(RowKind::dedup, 0))->second;
  ASSERT_EQ(ids.size(), 19U);
  ids.erase(1, 9);  // the id in its new form
  crash();
  h->delivers(once("a"));
  EXPECT_EQ(resumed(), "a");
}

TEST_F(ExactlyOnce, ASnapshotDoesNotGrowWithTheMessagesOfOthers) {
  h->connect("other").subscribes("u", 0).ignores();
  for (std::uint64_t id = 1; id <= 500; ++id) h->delivers({.topic = "u", .id = id});
  EXPECT_LT(exported().size(), 500U);
}

TEST_F(ExactlyOnce, BeyondTheLimitOfIdsOnlyWithNumbers) {
  fail_over();
  replay("ace", 1);
  replay("aceg", 2);
  replay("a", 0);
  h->advance(std::chrono::seconds(1));
  EXPECT_EQ(h->metrics().session_dedup_overflow, 4U);
  EXPECT_EQ(resumed(), "acega");
}

TEST_F(ExactlyOnce, AcrossACrashAndAMove) {
  fail_over();
  replay("abc", 1);
  write();
  crash(forgetful);
  const std::string snapshot = exported();
  disk.clear();
  crash(forgetful);
  ASSERT_TRUE(transfer().import(snapshot, h->now));
  replay("abc", 1);
  EXPECT_EQ(resumed(), "abc");
}

TEST_F(ExactlyOnce, ASessionTakesWhatItHasMissedOfAReplay) {
  fail_over();
  replay("bc", 1);
  replay("e", 2);
  replay("abcde", 3);
  EXPECT_EQ(resumed(), "bcead");
}

TEST_F(ExactlyOnce, AForgottenRangeLosesNothing) {
  fail_over();
  replay("a", 1);
  replay("c", 2);
  replay("e", 3);
  replay("ab", 4);
  EXPECT_EQ(resumed(), "aceab");
}

TEST_F(ExactlyOnce, AMergeForgetsWhatOnlyOneSessionWasOffered) {
  fail_over();
  replay("ac", 1);
  promote();
  replay("b", 2);
  EXPECT_EQ(resumed(), "acb");
}

}  // namespace
}  // namespace meshmq::broker::testing
