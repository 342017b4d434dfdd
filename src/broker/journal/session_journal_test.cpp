// Durable sessions of one worker: what is written, what waits for it, and what a crash leaves.

#include "broker/journal/session_journal.hpp"

#include <gtest/gtest.h>

#include <map>

#include "broker/journal/journal_replay.hpp"
#include "broker/testing/broker_harness.hpp"
#include "broker/transfer/session_transfer.hpp"

namespace meshmq::broker::testing {
namespace {

using mqtt::PacketType;

mqtt::Connect durable(std::string_view id) {
  return {.version = mqtt::Version::v5, .clean_start = false, .client_id = id, .session_expiry_s = 100};
}

class Journal : public ::testing::Test {
 protected:
  Journal() { crash(); }

  /// The disk takes all changes so far, lazy ones too.
  void write() {
    SessionJournal& journal = h->broker.journal();
    journal.tick(h->now);
    const JournalBatch batch = journal.take_batch(h->now);
    for (const JournalBatch::Row& row : batch.rows) {
      disk.erase(row.key);
      if (row.value) disk[row.key] = *row.value;
    }
    for (const JournalBatch::Head& head : batch.heads)
      disk[row_key(RowKind::head, head.session)] =
          head.value + std::string(JournalBatch::Head::stamp_bytes, '\0') + head.attributes;
    for (const auto& [row, count] : batch.readers) readers.set(row, count);
    for (const auto& [row, bytes] : batch.released) {
      if (readers.release(row)) disk.erase(row_key(RowKind::message, row));
    }
    h->broker.life().journal_written(batch.number, h->now);
    h->run();
  }
  /// A new broker begins with what the disk has.
  void crash(const Config& config = {}) {
    h = std::make_unique<Harness>(config, 0, ++starts);
    JournalReplay replay;
    for (const auto& [key, value] : disk) EXPECT_TRUE(replay.load(key, value));
    Replayed replayed = replay.finish(h->now);
    readers = replayed.readers;
    h->broker.transfer().begin_journal(replayed.row_max + 1);
    h->broker.transfer().restore(replayed.sessions, {}, h->now);
    h->run();
    for (const InboundQos2Record& intake : replayed.qos2_records)
      h->broker.publishing().resume_inbound_qos2(intake, h->now);
  }
  /// The test goes on at another node, where this session arrives.
  void arrives(const std::string& image) {
    disk.clear();
    crash();
    ASSERT_TRUE(h->broker.transfer().import(image, h->now));
    h->run();
  }
  TestClient& reader(std::string_view id) {
    TestClient& client = h->connect(durable(id)).subscribes("t", 2);
    write();
    return client.ignores();
  }
  void comes(std::string_view payload, int qos) {
    h->delivers({.topic = "t",
                 .payload = payload,
                 .qos = static_cast<mqtt::QoS>(qos),
                 .created_at = h->now.wall,
                 .id = hash_bytes(payload)});
  }
  /// What a client that is back gets behind CONNACK.
  std::string waits_for(std::string_view id) {
    TestClient& client = h->connecting(durable(id));
    write();
    const std::string got = client.receives();
    EXPECT_TRUE(got.starts_with("CONNACK session")) << got;
    return got.substr(got.find('\n') + 1);
  }
  std::ptrdiff_t rows(RowKind kind) const {
    return std::count_if(disk.begin(), disk.end(),
                         [&](const auto& row) { return row.first[0] == static_cast<char>(kind); });
  }

  std::map<std::string, std::string> disk;
  MessageReaders readers;
  std::uint64_t starts = 0;
  std::unique_ptr<Harness> h;
};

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

TEST_F(Journal, TheEndOfALongQueueComesFromTheDiskAlsoAfterACrash) {
  reader("a").vanishes();
  for (int i = 0; i < 150; ++i) comes(std::string(40, 'x') + std::to_string(i), 0);
  write();
  crash();
  TestClient& a = h->connecting(durable("a"));
  write();
  EXPECT_TRUE(a.receives().ends_with("x99'\n"));
  QueuePage page = h->broker.journal().take_wanted_pages().at(0);
  EXPECT_EQ(page.rows.size(), 50U);
  for (const RowNumber row : page.rows) page.values.push_back(disk.at(row_key(RowKind::message, row)));
  page.values.front().clear();
  h->broker.transfer().page_in(page, h->now);
  const std::string rest = a.receives();
  EXPECT_EQ(std::count(rest.begin(), rest.end(), '\n'), 49);
  EXPECT_TRUE(rest.ends_with("x149'\n"));
}

TEST_F(Journal, SlicesOfACopyHoldEachSessionOnce) {
  for (int i = 0; i < 20; ++i) reader("c" + std::to_string(i));
  std::size_t sessions = 0;
  for (const ReplicaSlice slice : {ReplicaSlice{2, 0}, ReplicaSlice{4, 1}, ReplicaSlice{4, 3}}) {
    JournalReplay replay(slice);
    for (const auto& [key, value] : disk) ASSERT_TRUE(replay.load(key, value));
    EXPECT_LT(replay.sessions(), 20U);
    sessions += replay.sessions();
  }
  EXPECT_EQ(sessions, 20U);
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
      JournalReplay replay;
      bool read = true;
      for (const auto& [key, value] : disk) read = replay.load(key, key == damaged ? changed : value) && read;
      EXPECT_FALSE(read && at == 0);
      EXPECT_LE(replay.finish(h->now).sessions.size(), 1U);
    }
  }
}

}  // namespace
}  // namespace meshmq::broker::testing
