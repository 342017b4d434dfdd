#include "broker/journal/shared_messages.hpp"

#include "broker/testing/journal_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

mqtt::MessagePtr message_with_id(std::uint64_t id, const std::string& payload = "a") {
  return mqtt::Message::make({.topic = "t", .payload = payload, .id = id});
}

TEST(SharedMessagesTest, OnlyEqualContentIsShared) {
  SharedMessages table;
  const auto first = table.intern(message_with_id(1));
  EXPECT_EQ(table.intern(message_with_id(1)), first);
  EXPECT_EQ(table.intern(message_with_id(1, "b"))->payload(), "b");
}

TEST(SharedMessagesTest, AnEntryEndsWithItsLastHolderOrItsLifetime) {
  SharedMessages table;
  const auto held = table.intern(message_with_id(1));
  for (std::uint64_t id = 2; id < 30; ++id) table.intern(message_with_id(id, std::string(1'000'000, 'x')));
  EXPECT_LT(table.size(), 8U);
  table.tick(TimePoint(SharedMessages::lifetime));
  EXPECT_EQ(table.size(), 1U);
  table.tick(TimePoint(2 * SharedMessages::lifetime));
  EXPECT_EQ(table.size(), 0U);
}

TEST(SharedMessagesTest, AFullTableTakesOnlyLargeMessages) {
  SharedMessages table;
  std::vector<mqtt::MessagePtr> held;
  while (held.size() < SharedMessages::messages_max + 5)
    held.push_back(table.intern(message_with_id(held.size())));
  table.intern(message_with_id(1, std::string(5000, 'x')));
  EXPECT_EQ(table.size(), SharedMessages::messages_max + 1);
  EXPECT_EQ(table.overflow(), 5U);
}

class Broadcasts : public Journal {
 protected:
  SessionJournal& journal() { return h->broker.journal(); }
  /// The first message stays resident, and the others are paged out.
  void queue_for_a_and_b(std::size_t bytes) {
    Config config;
    config.paging.front.messages = 1;
    config.paging.reading_bytes = 1000;
    crash(config);
    for (const char* id : {"a", "b"}) reader(id).vanishes();
    for (const char letter : std::string("12345")) comes(std::string(bytes, letter), 1);
    write();
  }
  /// Returns the number of rows.
  std::size_t answer_reads() {
    std::size_t count = 0;
    for (QueuePage& page : journal().take_wanted_pages()) {
      for (std::size_t i = 0; i < page.rows.size(); ++i, ++count)
        page.values[i] = disk.at(row_key(RowKind::message, page.rows[i]));
      h->broker.transfer().page_in(page, h->now);
    }
    return count;
  }
  std::vector<TestClient*> fleet() {
    std::vector<TestClient*> all;
    while (all.size() < 600) all.push_back(&reader(std::to_string(all.size())));
    return all;
  }
};

TEST_F(Broadcasts, ARowEndsWhenItsReceiversExceedAKilobyteAndTheMessage) {
  fleet();
  comes("small", 1);
  write();
  EXPECT_EQ(rows(RowKind::message), 3);
  comes(std::string(3000, 'x'), 1);
  write();
  EXPECT_EQ(rows(RowKind::message), 4);
  crash();
  for (const char* id : {"0", "300", "599"}) EXPECT_NE(waits_for(id).find("small"), std::string::npos);
}

TEST_F(Broadcasts, ThePublisherWaitsForAllRows) {
  const std::vector<TestClient*> all = fleet();
  journal().begin_message();
  comes("one", 1);
  int calls = 0;
  journal().wait_for_message([&](Now) { ++calls; });
  for (TestClient* client : all) {
    if (client != all[300]) client->acks(mqtt::PacketType::puback, 1);
  }
  EXPECT_EQ(calls, 0);
  write();
  EXPECT_EQ(calls, 1);
  EXPECT_EQ(rows(RowKind::message), 1);
}

TEST_F(Broadcasts, ReadsBeyondTheLimitTakeTurnsAndAreCounted) {
  queue_for_a_and_b(1000);
  for (const char* id : {"a", "b"}) h->connecting(durable(id));
  EXPECT_EQ(answer_reads(), 4U);
  EXPECT_EQ(answer_reads(), 4U);
  EXPECT_EQ(journal().take_batch(h->now).delayed_reads, 1U);
}

TEST_F(Broadcasts, AReadThatIsNeverAnsweredDoesNotStopTheOthers) {
  queue_for_a_and_b(1000);
  for (const char* id : {"a", "b"}) h->connecting(durable(id));
  EXPECT_EQ(journal().take_wanted_pages().size(), 1U);
  EXPECT_EQ(answer_reads(), 0U);
  h->advance(2 * PageRequests::answer_wait);
  EXPECT_EQ(answer_reads(), 4U);
}

TEST_F(Broadcasts, AboveTheMemoryMarkAClientReadsAsItAcknowledges) {
  queue_for_a_and_b(40'000);
  TestClient& a = h->connecting(durable("a"));
  h->broker.set_memory_use(MemoryUse::high);
  EXPECT_EQ(answer_reads(), 1U);
  EXPECT_EQ(answer_reads(), 0U);
  a.acks(mqtt::PacketType::puback, 1).acks(mqtt::PacketType::puback, 2);
  EXPECT_EQ(answer_reads(), 1U);
  h->broker.set_memory_use(MemoryUse::normal);
  EXPECT_EQ(answer_reads(), 2U);
}

}  // namespace
}  // namespace meshmq::broker::testing
