#pragma once
// A broker with a disk that the test controls.

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <string>

#include "broker/journal/journal_replay.hpp"
#include "broker/testing/broker_harness.hpp"
#include "broker/transfer/session_transfer.hpp"

namespace meshmq::broker::testing {

inline mqtt::Connect durable(std::string_view id) {
  return {.version = mqtt::Version::v5, .clean_start = false, .client_id = id, .session_expiry_s = 100};
}

class Journal : public ::testing::Test {
 protected:
  Journal() { crash(); }

  /// The disk takes all changes so far, lazy ones too.
  void write() {
    SessionJournal& journal = h->broker.journal();
    journal.hurry_windows();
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
    for (const auto& [row, count] : batch.joined) readers.add(row, count);
    for (const auto& [row, bytes, exclusive] : batch.released) {
      if (readers.release(row)) disk.erase(row_key(RowKind::message, row));
    }
    h->broker.life().journal_written(batch.number, h->now);
    h->run();
  }
  /// A new broker begins with what the disk has.
  void crash(const Config& config = {}) {
    h = std::make_unique<Harness>(config, 0, ++starts);
    JournalReplay replay(config);
    for (const auto& [key, value] : disk) EXPECT_TRUE(replay.load(key, value));
    Replayed replayed = replay.finish(h->now);
    readers = replayed.readers;
    while (!replayed.garbage_messages.empty())
      disk.erase(row_key(RowKind::message, replayed.garbage_messages.take_first().row));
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

}  // namespace meshmq::broker::testing
