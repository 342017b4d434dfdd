// Restored and promoted sessions: the order of buffered messages, and merges with their duplicates.

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "broker/testing/journal_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

class Recovery : public Journal {
 protected:
  Recovery() {
    reader("a").vanishes();
    write();
    replica = disk;
  }
  SessionTransfer& transfer() { return h->broker.transfer(); }
  void start_other_node() {
    disk.clear();
    crash();
  }
  void promote() {
    JournalReplay replay = JournalReplay::of_replica(0);
    for (const auto& [key, value] : replica) EXPECT_TRUE(replay.load(key, value));
    Replayed replayed = replay.finish(h->now);
    replayed.sessions.at(0).session->arrival->former_owners.promote_from("lost");
    transfer().promote_replica(replayed.sessions.at(0), false, h->now);
    h->run();
  }
  /// The `number`th message that `node` has accepted, `time` milliseconds from now.
  mqtt::MessageParts accepted(std::uint16_t node, std::uint64_t number, WallMillis time,
                              std::string_view payload) {
    return {.topic = "t",
            .payload = payload,
            .qos = mqtt::QoS::exactly_once,
            .created_at = h->now.wall + time,
            .id = std::uint64_t{node} << 40 | number,
            .origin = node};
  }
  void hint(const mqtt::MessageParts& parts) {
    transfer().follow({0, "lost", mqtt::Message::make(parts)}, h->now);
  }
  std::string exported() { return transfer().export_snapshot("a", h->now).value(); }
  /// The first letters of the payloads that the client gets when it resumes.
  std::string resumed() {
    TestClient& client = h->connecting(durable("a"));
    write();
    std::string got;
    client.reads([&](const mqtt::Packet& packet) {
      if (const auto* publish = std::get_if<mqtt::Publish>(&packet)) got += publish->payload.front();
    });
    return got;
  }

  std::map<std::string, std::string> replica;
};

TEST_F(Recovery, BuffersAreMergedByTimeAndEachKeepsItsOrder) {
  crash();
  transfer().hold_for_restored(true, h->now);
  h->delivers(accepted(2, 1, 30, "c"));
  h->delivers(accepted(1, 1, 90, "a, with a poor estimate of the clock offset"));
  h->delivers(accepted(1, 2, 20, "b"));
  h->delivers(accepted(1, 3, 40, "d"));
  transfer().hold_for_restored(false, h->now);
  EXPECT_EQ(resumed(), "abcd");
}

TEST_F(Recovery, HintsOfSeveralFormerOwnersComeInOrderOnceAndBeforeDirectMessages) {
  start_other_node();
  promote();
  h->delivers(accepted(1, 3, 0, "c"));
  hint(accepted(1, 2, 0, "b"));
  hint(accepted(1, 1, 0, "a"));
  hint(accepted(1, 2, 0, "b"));
  hint(accepted(1, 3, 0, "c"));
  transfer().arrival_over("a", h->now);
  EXPECT_EQ(resumed(), "abc");
}

TEST_F(Recovery, AHintDoesNotOvertakeWhatIsRelayedDuringAMove) {
  start_other_node();
  promote();
  const std::string snapshot = exported();
  h->delivers(accepted(1, 1, 0, "a"));
  const std::string relayed = h->router.relayed.at(0).second;
  arrives(snapshot);
  hint(accepted(1, 2, 0, "b"));
  transfer().relayed("a", relayed, Relayed::in_order, h->now);
  transfer().caught_up("a", h->now);
  EXPECT_EQ(resumed(), "ab");
}

TEST_F(Recovery, AHeldMessageSurvivesCrashesAndComesOnce) {
  for (int start = 0; start < 2; ++start) {
    crash();
    transfer().hold_for_restored(true, h->now);
    h->delivers(accepted(1, 1, 0, "a"));
    write();
  }
  crash();
  EXPECT_EQ(resumed(), "a");
}

TEST_F(Recovery, HeldMessagesMoveWithTheirSession) {
  start_other_node();
  promote();
  hint(accepted(2, 1, 9, "b"));
  hint(accepted(1, 1, 0, "a"));
  arrives(exported());
  EXPECT_EQ(resumed(), "ab");
}

TEST_F(Recovery, AnotherUserDoesNotInheritHeldMessagesThatTheAclDeniesIt) {
  Config config;
  config.acl_nomatch_allow = false;
  disk.clear();
  crash(config);
  promote();
  hint(accepted(1, 1, 0, "secret"));
  mqtt::Connect other = durable("a");
  other.username = "other";
  TestClient& client = h->connecting(other);
  transfer().arrival_over("a", h->now);
  write();
  const std::string got = client.receives();
  EXPECT_TRUE(got.starts_with("CONNACK session")) << got;
  EXPECT_EQ(got.find("secret"), std::string::npos) << got;
}

TEST_F(Recovery, AtTheLimitMessagesAreQueuedAsTheyArrive) {
  Config config;
  config.queue_bytes_max = 2 * ArrivalBuffer::held_bytes_max;
  crash(config);
  transfer().hold_for_restored(true, h->now);
  h->delivers(accepted(1, 1, 0, std::string(ArrivalBuffer::held_bytes_max, 'a')));
  EXPECT_EQ(h->broker.clients().list().at(0).queued, 0U);
  h->delivers(accepted(1, 2, 0, "b"));
  EXPECT_EQ(h->broker.clients().list().at(0).queued, 2U);
}

TEST_F(Recovery, AMergeKeepsWhatWasDispatchedHereBeforeTheSessionArrived) {
  const std::string original = exported();
  start_other_node();
  promote();
  comes("x", 1);
  const std::string duplicate = exported();
  start_other_node();
  h->connect("bystander").subscribes("t", 1);
  comes("x", 1);
  h->now.wall += 10;
  promote();
  exported();
  ASSERT_TRUE(transfer().import(original, h->now));
  ASSERT_TRUE(transfer().import(duplicate, h->now));
  h->run();
  EXPECT_EQ(resumed(), "x");
}

TEST_F(Recovery, AMergeKeepsTheCopyOfEachSharedGroup) {
  h->connecting(durable("a")).subscribes("$share/g/t", 1).subscribes("$share/h/t", 1).vanishes();
  h->connect("p").publishes("t", "x", 1);
  const std::string older = exported();
  start_other_node();
  h->connect(durable("a")).vanishes();
  ASSERT_TRUE(transfer().import(older, h->now));
  h->run();
  EXPECT_EQ(resumed(), "xxx");
}

TEST_F(Recovery, ASessionThatKeepsMovingDoesNotGrow) {
  std::vector<std::size_t> sizes;
  std::string snapshot = exported();
  for (int move = 0; move < 3; ++move) {
    arrives(snapshot);
    h->connecting(durable("a"));
    transfer().caught_up("a", h->now);
    comes(std::to_string(move), 0);
    transfer().arrival_over("a", h->now);
    h->now.mono += SessionJournal::dedup_retention;
    h->now.wall += SessionJournal::dedup_retention.count();
    write();
    snapshot = exported();
    sizes.push_back(snapshot.size());
  }
  EXPECT_EQ(sizes.front(), sizes.back());
}

}  // namespace
}  // namespace meshmq::broker::testing
