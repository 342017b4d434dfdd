// Sessions that arrive one after another share the rows of their common messages.

#include <gtest/gtest.h>

#include "broker/testing/journal_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

class JoinedRows : public Journal {
 protected:
  JoinedRows() {
    for (const char* id : {"a", "b", "c"}) reader(id).subscribes(id, 1).vanishes();
  }
  void leave(const Config& next = {}) {
    for (const char* id : {"a", "b", "c"})
      snapshots[id] = h->broker.transfer().export_snapshot(id, h->now, Departure::offline).value();
    disk.clear();
    crash(next);
  }
  void arrive(const std::string& id) {
    ASSERT_TRUE(h->broker.transfer().import(snapshots.at(id), h->now));
    h->run();
  }
  void arrive_one_by_one() {
    for (const auto& [id, snapshot] : snapshots) {
      arrive(id);
      write();
    }
  }
  void comes_for(std::string_view topic, std::string_view payload, std::uint64_t id) {
    h->delivers({.topic = topic,
                 .payload = payload,
                 .qos = mqtt::QoS::at_least_once,
                 .created_at = h->now.wall,
                 .id = id});
  }
  std::string payloads_of(std::string_view id) {
    TestClient& client = h->connecting(durable(id));
    write();
    std::string got;
    client.reads([&](const mqtt::Packet& packet) {
      if (const auto* publish = std::get_if<mqtt::Publish>(&packet)) got += publish->payload;
    });
    return got;
  }
  void end(std::string_view id) {
    ASSERT_TRUE(h->broker.transfer().discard(id, h->now));
    write();
  }

  std::map<std::string, std::string> snapshots;
};

TEST_F(JoinedRows, ABroadcastStaysOneRowThatAllGetAfterACrash) {
  comes("1", 1);
  comes("2", 2);
  leave();
  arrive_one_by_one();
  EXPECT_EQ(rows(RowKind::message), 2);
  crash();
  for (const char* id : {"a", "b", "c"}) EXPECT_EQ(payloads_of(id), "12") << id;
}

TEST_F(JoinedRows, ARowEndsWithItsLastReaderAndIsNotJoinedAfterwards) {
  comes("1", 1);
  leave();
  arrive("a");
  write();
  arrive("b");
  end("a");
  EXPECT_EQ(rows(RowKind::message), 1);
  end("b");
  EXPECT_EQ(rows(RowKind::message), 0);
  arrive("c");
  write();
  EXPECT_EQ(rows(RowKind::message), 1);
  end("c");
  EXPECT_EQ(rows(RowKind::message), 0);
}

TEST_F(JoinedRows, AMessageBetweenSharedOnesKeepsItsPlace) {
  comes("1", 1);
  comes_for("b", "-", 7);
  comes("2", 1);
  leave();
  arrive_one_by_one();
  crash();
  EXPECT_EQ(payloads_of("a") + payloads_of("b") + payloads_of("c"), "121-212");
}

TEST_F(JoinedRows, AnEqualIdIsNotEnough) {
  comes_for("a", "1", 7);
  comes_for("b", "2", 7);
  leave();
  arrive_one_by_one();
  crash();
  EXPECT_EQ(payloads_of("a") + payloads_of("b"), "12");
}

TEST_F(JoinedRows, ARowIsPagedInBeforeTheDiskKnowsItsNewReader) {
  comes("1", 1);
  comes("2", 1);
  Config config;
  config.paging.front.messages = 1;
  leave(config);
  arrive("a");
  write();
  arrive("b");
  ASSERT_FALSE(h->broker.transfer().load_queue("b"));
  const QueuePage page = h->broker.journal().take_wanted_pages().at(0);
  EXPECT_TRUE(stored_message(page.values.at(0), page.session, page.rows.at(0)).outgoing.message);
}

}  // namespace
}  // namespace meshmq::broker::testing
