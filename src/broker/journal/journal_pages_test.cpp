// Queues that are mostly on disk: delivery, eviction, expiry, shared groups, and their way to another node.

#include <gtest/gtest.h>

#include <numeric>

#include "broker/delivery/shared_dispatch.hpp"
#include "broker/testing/journal_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

using Numbers = std::vector<int>;

Numbers numbers_from(int first, int end) {
  Numbers all(static_cast<std::size_t>(end - first));
  std::iota(all.begin(), all.end(), first);
  return all;
}

class PagedQueue : public Journal {
 protected:
  PagedQueue() { crash(config); }

  void fill(int first, int end, int qos = 1, std::string_view topic = "t",
            std::uint32_t expiry_s = mqtt::Message::no_expiry) {
    for (int number = first; number < end; ++number) {
      const std::string payload = std::to_string(number);
      h->delivers({.topic = topic,
                   .payload = payload,
                   .qos = static_cast<mqtt::QoS>(qos),
                   .expiry_s = expiry_s,
                   .created_at = h->now.wall,
                   .id = hash_bytes(payload)});
    }
    write();
  }
  /// Answers the requested pages; false: there were none.
  bool read_pages() {
    std::vector<QueuePage> pages = h->broker.journal().take_wanted_pages();
    for (QueuePage& page : pages) {
      for (std::size_t i = 0; i < page.rows.size(); ++i) {
        const auto row = disk.find(row_key(RowKind::message, page.rows[i]));
        if (page.values[i].empty() && row != disk.end()) page.values[i] = row->second;
      }
      rows_read += page.rows.size();
      h->broker.transfer().page_in(page, h->now);
    }
    return !pages.empty();
  }
  void settle() {
    for (int i = 0; i < 50; ++i) {
      read_pages();
      write();
    }
  }
  /// Connects, and acknowledges QoS 1 until `count` messages have come or no more do.
  Numbers drain(std::string_view id, std::size_t count = SIZE_MAX) {
    TestClient& client = h->connecting(durable(id));
    Numbers got;
    for (int idle = 0; idle < 3 && got.size() < count; ++idle) {
      if (read_pages()) idle = 0;
      write();
      std::vector<mqtt::PacketId> owed;
      client.reads([&](const mqtt::Packet& packet) {
        const auto* publish = std::get_if<mqtt::Publish>(&packet);
        if (publish == nullptr || got.size() == count) return;
        got.push_back(std::stoi(std::string(publish->payload)));
        if (publish->qos == mqtt::QoS::at_least_once) owed.push_back(publish->packet_id);
        idle = 0;
      });
      for (const mqtt::PacketId packet_id : owed) client.acks(mqtt::PacketType::puback, packet_id);
    }
    client.vanishes();
    write();
    return got;
  }
  /// Streams the queue of "a", calling `between` after each page.
  std::vector<std::string> stream(const std::function<void()>& between) {
    std::vector<std::string> pages;
    EXPECT_TRUE(h->broker.transfer().begin_stream("a", Departure::offline, h->now));
    for (;;) {
      std::string page;
      const BacklogTransfer::Step step = h->broker.transfer().next_page("a", page);
      if (step == BacklogTransfer::Step::complete) return pages;
      if (step == BacklogTransfer::Step::reading && read_pages()) continue;
      if (step != BacklogTransfer::Step::page) return {};
      pages.push_back(std::move(page));
      between();
    }
  }
  void stage_at_another_node(const std::vector<std::string>& pages) {
    disk.clear();
    crash(config);
    for (const std::string& page : pages) {
      std::vector<Outgoing> messages = read_backlog_page(page, 0).value();
      for (Outgoing& outgoing : messages) h->broker.transfer().backlogs().stage(7, "a", std::move(outgoing));
      write();
    }
  }
  std::size_t redispatched() {
    const std::string calls = h->router.take();
    std::size_t count = 0;
    for (std::size_t at = 0; (at = calls.find("redispatch ", at)) != std::string::npos; ++at) ++count;
    return count;
  }

  Config config{.inflight_max = 2,
                .queue_messages_max = 0,
                .paging = {.front = {3, 10'000}, .read = {4, 10'000}, .bulk = {8, 10'000}}};
  std::size_t rows_read = 0;
};

TEST_F(PagedQueue, ComesBackInOrderAlsoAfterACrash) {
  reader("a").vanishes();
  fill(0, 50);
  EXPECT_EQ(drain("a", 20), numbers_from(0, 20));
  crash(config);
  fill(50, 60);
  EXPECT_EQ(drain("a"), numbers_from(20, 60));
  EXPECT_GT(rows_read, 50U);
  EXPECT_EQ(rows(RowKind::message), 0);
}

TEST_F(PagedQueue, ARowThatTheDiskHasLostBlocksNothing) {
  reader("a").vanishes();
  fill(0, 10);
  disk.erase(std::next(disk.lower_bound(row_key(RowKind::message, 0)), 9));
  fill(10, 12);
  Numbers expected = numbers_from(0, 12);
  std::erase(expected, 9);
  EXPECT_EQ(drain("a"), expected);
  EXPECT_EQ(h->metrics().delivery_dropped, 1U);
}

TEST_F(PagedQueue, EvictsQos0FirstAndTheRightMessagesSurviveACrash) {
  config.queue_messages_max = 10;
  crash(config);
  for (const char* id : {"a", "b"}) reader(id).vanishes();
  fill(0, 8);
  fill(100, 130, 0);
  EXPECT_EQ(h->metrics().messages_evicted_acknowledged, 0U);
  fill(8, 12);
  EXPECT_EQ(h->metrics().messages_evicted_acknowledged, 2U * 2);
  EXPECT_EQ(rows(RowKind::message), 10);
  EXPECT_EQ(drain("a"), numbers_from(2, 12));
  crash(config);
  EXPECT_EQ(drain("a"), Numbers());
  EXPECT_EQ(drain("b"), numbers_from(2, 12));
}

TEST_F(PagedQueue, ExpiredMessagesAreSweptWithoutARead) {
  reader("a").vanishes();
  fill(100, 130, 1, "t", 5);
  fill(0, 5);
  fill(200, 205, 1, "t", 5);
  crash(config);
  for (int i = 0; i < 40; ++i) h->advance(std::chrono::milliseconds(200));
  write();
  EXPECT_EQ(h->metrics().delivery_dropped_expired, 35U);
  EXPECT_EQ(rows(RowKind::message), 5);
  EXPECT_EQ(rows_read, 0U);
  EXPECT_EQ(drain("a"), numbers_from(0, 5));
}

TEST_F(PagedQueue, KeepsPrioritiesOverACrashAndItsWindowRowShort) {
  config.queue_priorities.set("urgent", 9);
  crash(config);
  reader("a").subscribes("urgent", 1).vanishes();
  fill(0, 200);
  fill(200, 210, 1, "urgent");
  crash(config);
  fill(210, 212, 1, "urgent");
  EXPECT_EQ(drain("a", 12), numbers_from(200, 212));
  EXPECT_LT(disk.lower_bound(row_key(RowKind::window, 0))->second.size(), 50U);
  crash(config);
  EXPECT_EQ(drain("a"), numbers_from(0, 200));
}

TEST_F(PagedQueue, KeepsItsWindowRowShortWhenHeldMessagesAreReleased) {
  for (const char* id : {"a", "b"}) reader(id).vanishes();
  fill(0, 200);
  crash(config);
  h->broker.transfer().hold_for_restored(true, h->now);
  fill(200, 205);
  h->broker.transfer().hold_for_restored(false, h->now);
  write();
  EXPECT_LT(disk.lower_bound(row_key(RowKind::window, 0))->second.size(), 50U);
  crash(config);
  EXPECT_EQ(drain("b"), numbers_from(0, 205));
}

TEST_F(PagedQueue, LeavesTheDiskInPortionsWhenItsSessionEnds) {
  reader("a").vanishes();
  fill(0, 100);
  h->connecting({.client_id = "a"});
  write();
  EXPECT_GT(rows(RowKind::message), 80);
  settle();
  EXPECT_TRUE(disk.empty());
}

TEST_F(PagedQueue, GivesSharedMessagesToOtherMembersOnRequestAndAtItsEnd) {
  h->connect(durable("a")).subscribes("$share/g/s", 1).vanishes();
  TestClient& publisher = h->connect("p");
  for (int i = 0; i < 30; ++i) publisher.publishes("s", std::to_string(i), 1);
  write();
  StrandedMessages& stranded = h->broker.shared().stranded();
  ASSERT_EQ(stranded.take_offers().size(), 1U);
  stranded.give_back("$share/g/s", h->now);
  read_pages();
  EXPECT_EQ(redispatched(), 30U);
  for (int i = 0; i < 30; ++i) publisher.publishes("s", std::to_string(i), 1);
  h->connecting({.client_id = "a"});
  settle();
  EXPECT_EQ(redispatched(), 30U);
  EXPECT_EQ(rows(RowKind::message), 0);
}

TEST_F(PagedQueue, MovesInPagesWhileItGrows) {
  reader("a").vanishes();
  fill(0, 40);
  ASSERT_EQ(drain("a", 1), Numbers{0});
  int end = 40;
  const std::vector<std::string> pages = stream([&] {
    fill(end, end + 2);
    end += 2;
  });
  EXPECT_GT(pages.size(), 4U);
  const std::string snapshot = h->broker.transfer().export_snapshot("a", h->now).value();
  EXPECT_LT(snapshot.size(), pages.front().size() + 1000);
  stage_at_another_node(pages);
  ASSERT_TRUE(h->broker.transfer().import(snapshot, h->now, false, 0, 7));
  write();
  crash(config);
  EXPECT_EQ(drain("a"), numbers_from(1, end));
}

TEST_F(PagedQueue, AMoveThatIsCancelledOrInterruptedLeavesNoTrace) {
  reader("a").vanishes();
  fill(0, 40);
  const std::vector<std::string> pages = stream([] {});
  h->broker.transfer().cancel_stream("a");
  EXPECT_EQ(drain("a"), numbers_from(0, 40));
  stage_at_another_node(pages);
  EXPECT_EQ(rows(RowKind::message), 40);
  h->broker.transfer().backlogs().discard(7);
  settle();
  EXPECT_EQ(rows(RowKind::message), 0);
  stage_at_another_node(pages);
  crash(config);
  EXPECT_EQ(rows(RowKind::message), 0);
}

TEST_F(PagedQueue, MergesWithAnotherWithoutDuplicates) {
  for (const bool newer : {false, true}) {
    disk.clear();
    crash(config);
    reader("a").vanishes();
    fill(0, 40);
    const std::vector<std::string> pages = stream([] {});
    const std::string snapshot = h->broker.transfer().export_snapshot("a", h->now).value();
    stage_at_another_node(pages);
    reader("a").vanishes();
    fill(30, 50);
    SessionTransfer& transfer = h->broker.transfer();
    rows_read = 0;
    while (!transfer.load_for_merge("a", 7, newer)) ASSERT_TRUE(read_pages());
    EXPECT_EQ(rows_read, newer ? 57U : 17U) << "an older queue is merged page by page";
    ASSERT_TRUE(transfer.import(snapshot, h->now, newer, 0, 7));
    while (!transfer.continue_merge("a", h->now)) ASSERT_TRUE(read_pages());
    Numbers got = drain("a");
    std::ranges::sort(got);
    EXPECT_EQ(got, numbers_from(0, 50));
    settle();
    EXPECT_EQ(rows(RowKind::message), 0);
  }
}

TEST_F(PagedQueue, AReplicaYieldsItsMessagesAsItIsRead) {
  for (const char* id : {"a", "b"}) reader(id).vanishes();
  fill(0, 100);
  JournalReplay replay = JournalReplay::of_replica(0);
  std::size_t taken = 0;
  for (const auto& [key, value] : disk) {
    ASSERT_TRUE(replay.load(key, value));
    if (replay.backlog_bytes() != 0) taken += replay.take_backlog().size();
  }
  EXPECT_GT(taken, 150U);
  for (const ReplayedSession& replayed : replay.finish(h->now).sessions)
    taken += replayed.session->queue ? replayed.session->queue->size() : 0;
  EXPECT_EQ(taken, 200U);
}

}  // namespace
}  // namespace meshmq::broker::testing
