// Durable sessions of one worker: what is written, what waits for it, and what a crash leaves.

#include "broker/journal/session_journal.hpp"

#include <gtest/gtest.h>

#include <map>

#include "broker/journal/journal_replay.hpp"
#include "broker/testing/journal_fixture.hpp"
#include "broker/transfer/session_transfer.hpp"

namespace meshmq::broker::testing {
namespace {

using mqtt::PacketType;

TEST_F(Journal, WritesNothingForCleanSessionsAndZonesInMemory) {
  reader("a");
  EXPECT_FALSE(std::exchange(disk, {}).empty());
  crash();
  h->connect("clean").subscribes("t", 1);
  comes("one", 1);
  write();
  crash({.durable_sessions = false});
  reader("a");
  EXPECT_TRUE(disk.empty());
}

TEST_F(Journal, SubackWaitsForTheDiskButNotForASubscriptionThatItHas) {
  TestClient& a = h->connect(durable("a")).subscribes("t", 1);
  EXPECT_EQ(a.receives(), "");
  write();
  EXPECT_TRUE(a.receives().starts_with("SUBACK"));
  EXPECT_TRUE(a.subscribes("t", 1).receives().starts_with("SUBACK"));
}

TEST_F(Journal, AMessageIsOneRowUntilItsLastReaderHasIt) {
  reader("a").vanishes();
  reader("b").vanishes();
  comes("one", 1);
  write();
  EXPECT_EQ(rows(RowKind::message), 1);
  h->connecting(durable("a")).acks(PacketType::puback, 1);
  write();
  crash();
  EXPECT_EQ(waits_for("a"), "");
  EXPECT_EQ(waits_for("b"), lines("PUBLISH topic='t' id=1 qos=1 payload='one'"));
  h->connecting(durable("b")).acks(PacketType::puback, 1);
  write();
  EXPECT_EQ(rows(RowKind::message), 0);
}

TEST_F(Journal, AReaderThatIsFasterThanTheDiskFreesThePublisherAndSavesTheWrite) {
  TestClient& a = reader("a");
  SessionJournal& journal = h->broker.journal();
  journal.begin_message();
  comes("one", 1);
  ASSERT_TRUE(journal.owes_message());
  bool kept = false;
  journal.wait_for_message([&](Now) { kept = true; });
  h->run();
  EXPECT_FALSE(kept);
  a.acks(PacketType::puback, 1);
  EXPECT_TRUE(kept);
  EXPECT_TRUE(journal.take_batch(h->now).rows.empty());
}

TEST_F(Journal, AcknowledgementsOutOfOrderLeaveTheRightMessages) {
  reader("sleeper").vanishes();
  TestClient& a = reader("a");
  for (const char* payload : {"one", "two", "three"}) comes(payload, 1);
  a.acks(PacketType::puback, 2);
  write();
  crash();
  EXPECT_EQ(waits_for("a"), lines("PUBLISH topic='t' id=1 qos=1 dup payload='one'",
                                  "PUBLISH topic='t' id=3 qos=1 dup payload='three'"));
}

TEST_F(Journal, WhatAnArrivingSessionHoldsBackOutlivesSeveralCrashesAndComesOnce) {
  reader("a");
  arrives(h->broker.transfer().export_snapshot("a", h->now).value());
  comes("one", 2);
  for (int i = 0; i < 2; ++i) {
    write();
    crash();
  }
  EXPECT_EQ(waits_for("a"), lines("PUBLISH topic='t' id=1 qos=2 payload='one'"));
  crash();
  EXPECT_EQ(waits_for("a"), lines("PUBLISH topic='t' id=1 qos=2 dup payload='one'"));
  h->connecting(durable("a")).acks(PacketType::pubrec, 1);
  write();
  crash();
  comes("one", 2);
  EXPECT_EQ(waits_for("a"), lines("PUBREL id=1"));
}

TEST_F(Journal, WhatAnArrivingSessionHoldsBackMovesOnWithItsPayloads) {
  reader("a");
  arrives(h->broker.transfer().export_snapshot("a", h->now).value());
  const std::string filler(100, 'x');
  for (int i = 0; i < 150; ++i) comes(filler + std::to_string(i), 1);
  ASSERT_TRUE(h->broker.transfer().load_queue("a"));
  EXPECT_NE(h->broker.transfer().export_snapshot("a", h->now).value().find(filler + "149"),
            std::string::npos);
}

/// A hint for the former owner of session "a" is replayed after later messages of its sequence.
class LateHint : public Journal {
 protected:
  LateHint() {
    reader("a");
    arrives(h->broker.transfer().export_snapshot("a", h->now).value());
    client = &h->connecting(durable("a"));
    h->connect("bystander").subscribes("other");
    h->delivers({.topic = "other", .id = accepted + 2, .sequenced = true});
    write();
  }
  bool is_delivered(std::uint64_t id) {
    const std::string payload = std::to_string(id);
    const auto message = mqtt::Message::make({.topic = "t",
                                              .payload = payload,
                                              .qos = mqtt::QoS::at_least_once,

                                              .id = id,
                                              .sequenced = true});
    h->broker.transfer().follow({0, Config().node_name, message}, h->now);
    h->broker.transfer().caught_up("a", h->now);
    return waits_for("a").find(payload) != std::string::npos;
  }

  std::uint64_t accepted = 1000;
  TestClient* client = nullptr;
};

TEST_F(LateHint, SkipsARenewedSubscriptionAlsoAfterACrashAndAMove) {
  client->unsubscribes("t").subscribes("t", 2);
  EXPECT_FALSE(is_delivered(accepted));
  crash();
  EXPECT_FALSE(is_delivered(accepted + 1));
  arrives(h->broker.transfer().export_snapshot("a", h->now).value());
  EXPECT_FALSE(is_delivered(accepted + 2));
  EXPECT_TRUE(is_delivered(accepted + 3));
}

TEST_F(LateHint, ReachesASubscriptionThatWasRepeatedOrOverlapped) {
  client->subscribes("t", 1).subscribes("#", 2);
  EXPECT_TRUE(is_delivered(accepted));
}

TEST_F(LateHint, ReachesAFilterThatReplacedAnotherWithoutAGap) {
  client->subscribes("#", 2);
  write();
  client->unsubscribes("t");
  write();
  crash();
  EXPECT_TRUE(is_delivered(accepted));
}

TEST_F(Journal, AStepOfQos2ThatHasMovedWaitsForTheNewDisk) {
  reader("a");
  comes("one", 2);
  arrives(h->broker.transfer().export_snapshot("a", h->now).value());
  TestClient& a = h->connecting(durable("a"));
  EXPECT_EQ(a.receives().find("PUBLISH"), std::string::npos);
  write();
  EXPECT_EQ(a.receives(), lines("PUBLISH topic='t' id=1 qos=2 dup payload='one'"));
}

TEST_F(Journal, PacketIdsOfAnOlderSessionAreReleased) {
  TestClient& old = reader("a");
  comes("one", 2);
  write();
  old.acks(PacketType::pubrec, 1);
  const std::string image = h->broker.transfer().export_snapshot("a", h->now).value();
  disk.clear();
  crash();
  TestClient& a = reader("a");
  ASSERT_TRUE(h->broker.transfer().import(image, h->now));
  write();
  EXPECT_EQ(a.receives(), lines("PUBREL id=1"));
}

TEST_F(Journal, AMessageThatHasPassedTheNewerSessionByComesFromTheOlderOne) {
  h->connect("other").subscribes("t", 1);
  h->connect(durable("a")).vanishes();
  comes("one", 1);
  const std::string newer = h->broker.transfer().export_snapshot("a", h->now).value();
  crash();
  reader("a").vanishes();
  comes("one", 1);
  ASSERT_TRUE(h->broker.transfer().import(newer, h->now, true));
  h->run();
  EXPECT_EQ(waits_for("a"), lines("PUBLISH topic='t' id=1 qos=1 payload='one'"));
}

TEST_F(Journal, WhatAFullQueueDropsGoesFromTheDisk) {
  crash({.queue_messages_max = 1});
  reader("a").vanishes();
  for (const char* payload : {"one", "two"}) {
    comes(payload, 1);
    write();
  }
  EXPECT_EQ(rows(RowKind::message), 1);
  crash();
  EXPECT_EQ(waits_for("a"), lines("PUBLISH topic='t' id=1 qos=1 payload='two'"));
}

TEST_F(Journal, AQueueHasTheLimitsOfItsZoneAfterACrash) {
  const Config config{.queue_messages_max = 1, .more_zones = {Config{}}};
  crash(config);
  Peer peer{.name = "127.0.0.1:1"};
  peer.zone = 1;
  h->open(peer).sends(durable("a")).subscribes("t", 1).vanishes();
  write();
  crash(config);
  for (const char* payload : {"one", "two"}) comes(payload, 1);
  EXPECT_NE(waits_for("a").find("'one'"), std::string::npos);
}

TEST_F(Journal, AtQos2PublishAndPubrelWaitAndAMessageThatComesAgainIsKnown) {
  TestClient& a = reader("a");
  comes("one", 2);
  EXPECT_EQ(a.receives(), "");
  write();
  EXPECT_EQ(a.receives(), lines("PUBLISH topic='t' id=1 qos=2 payload='one'"));
  EXPECT_EQ(a.acks(PacketType::pubrec, 1).receives(), "");
  write();
  EXPECT_EQ(a.receives(), lines("PUBREL id=1"));
  crash();
  comes("one", 2);
  EXPECT_EQ(waits_for("a"), lines("PUBREL id=1"));
}

TEST_F(Journal, AtQos2AMessageIsRoutedWhenItIsOnDiskAndIsNotOvertaken) {
  TestClient& watcher = h->connect("watcher").subscribes("t", 0).ignores();
  TestClient& p = h->connect(durable("p")).publishes("t", "one", 2).publishes("t", "two", 0);
  EXPECT_EQ(watcher.receives(), "");
  write();
  EXPECT_EQ(watcher.receives(), lines("PUBLISH topic='t' payload='one'", "PUBLISH topic='t' payload='two'"));
  EXPECT_EQ(p.ignores().acks(PacketType::pubrel, 1).receives(), "");
  write();
  EXPECT_EQ(p.receives(), lines("PUBCOMP id=1"));
  EXPECT_EQ(rows(RowKind::qos2_record), 0);
}

TEST_F(Journal, AnotherMessageUnderAnIdThatWasReleasedElsewhereIsNoRepetition) {
  TestClient& watcher = h->connect("watcher").subscribes("t", 0).ignores();
  for (const char* payload : {"one", "one", "two"}) {
    TestClient& p = h->connecting({.version = mqtt::Version::v3_1_1, .clean_start = false, .client_id = "p"});
    write();
    p.publishes("t", payload, 2);
    write();
    p.vanishes();
  }
  EXPECT_EQ(watcher.receives(), lines("PUBLISH topic='t' payload='one'", "PUBLISH topic='t' payload='two'"));
}

TEST_F(Journal, ASessionLeavesWhenItsUnroutedMessageIsErasedOrTheDiskIsLate) {
  for (const bool disk_answers : {true, false}) {
    const TestClient& p = h->connecting(durable("p")).publishes("t", "one", 2);
    EXPECT_FALSE(h->broker.transfer().cancel_inbound_qos2("p", h->now));
    EXPECT_TRUE(p.closed());
    disk_answers ? write() : h->advance(std::chrono::seconds(1));
    EXPECT_TRUE(h->broker.transfer().cancel_inbound_qos2("p", h->now));
    EXPECT_EQ(rows(RowKind::qos2_record), 0);
  }
}

TEST_F(Journal, AMessageThatWasBeingRoutedIsRoutedAgainAfterACrash) {
  reader("a").vanishes();
  h->connect(durable("p")).publishes("t", "one", 2);
  write();
  ASSERT_EQ(rows(RowKind::message), 0);
  crash();
  EXPECT_EQ(waits_for("a"), lines("PUBLISH topic='t' id=1 qos=2 payload='one'"));
}

TEST_F(Journal, ConnackOfACleanStartWaitsUntilTheOldSessionIsErased) {
  reader("a").subscribes("$share/g/u", 1).vanishes();
  comes("one", 1);
  write();
  TestClient& anew = h->connecting({.client_id = "a"});
  EXPECT_EQ(anew.receives().find("CONNACK"), std::string::npos);
  write();
  EXPECT_NE(anew.receives().find("CONNACK"), std::string::npos);
  EXPECT_TRUE(disk.empty());
}

TEST_F(Journal, ADiskThatTakesNothingRefusesNewSubscriptions) {
  TestClient& a = h->connect(durable("a"));
  (void)h->broker.journal().take_batch(h->now);
  h->advance(SessionJournal::disk_timeout + std::chrono::seconds(1));
  h->show_reason_strings = true;
  EXPECT_NE(a.subscribes("t", 1).receives().find("session_store_full"), std::string::npos);
}

TEST_F(Journal, APromptReaderHasFiveMillisecondsToSpareTheWrite) {
  SessionJournal& journal = h->broker.journal();
  TestClient& a = reader("a");
  comes("one", 1);
  EXPECT_TRUE(journal.batch_is_due(h->now));
  a.acks(PacketType::puback, 1);
  write();
  comes("two", 1);
  EXPECT_FALSE(journal.batch_is_due(h->now));
  h->now.mono += SessionJournal::reader_wait;
  EXPECT_TRUE(journal.batch_is_due(h->now));
  a.acks(PacketType::puback, 2);
  EXPECT_FALSE(journal.batch_is_due(h->now));
  EXPECT_EQ(journal.take_batch(h->now).spared, 1U);
}

TEST_F(Journal, ManyAcknowledgementsOfWrittenMessagesDoNotWaitForTheTick) {
  TestClient& a = reader("a");
  for (int i = 0; i < 16; ++i) comes(std::to_string(i), 1);
  write();
  for (mqtt::PacketId id = 1; id < 16; ++id) a.acks(PacketType::puback, id);
  EXPECT_FALSE(h->broker.journal().batch_is_due(h->now));
  a.acks(PacketType::puback, 16);
  EXPECT_TRUE(h->broker.journal().batch_is_due(h->now));
  EXPECT_EQ(h->broker.journal().take_batch(h->now).released.size(), 16U);
}

TEST_F(Journal, RowsOfAnotherVersionAreRefusedAndChangedBytesBreakNothing) {
  reader("a").publishes("t", "mine", 2);
  comes("one", 2);
  write();
  ASSERT_EQ(disk.size(), 6U);
  for (const auto& [damaged, whole] : disk) {
    for (std::size_t at = 0; at < whole.size(); ++at) {
      std::string changed = whole;
      changed[at] = static_cast<char>(~changed[at]);
      JournalReplay replay{Config()};
      bool read = true;
      for (const auto& [key, value] : disk) read = replay.load(key, key == damaged ? changed : value) && read;
      EXPECT_FALSE(read && at == 0);
      EXPECT_LE(replay.finish(h->now).sessions.size(), 1U);
    }
  }
}

}  // namespace
}  // namespace meshmq::broker::testing
