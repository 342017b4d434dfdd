// What durable queues keep beyond their length, and when they give it up.

#include "broker/clients.hpp"
#include "broker/delivery/shared_dispatch.hpp"
#include "broker/testing/journal_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

class QueueSurplus : public Journal {
 protected:
  void publish(int count, int qos = 1) {
    for (int i = 0; i < count; ++i) comes(std::to_string(++number), qos);
    write();
  }
  std::size_t queued(std::string_view id) { return h->broker.clients().list(id).at(0).queued; }
  Surplus trim(std::uint64_t bytes_max) {
    Surplus remaining;
    h->broker.trim_surplus(bytes_max, Shortage::store, h->now, [&](Surplus left) { remaining = left; });
    return remaining;
  }

  int number = 10'000;
};

TEST_F(QueueSurplus, HoldsAcknowledgedMessagesButNoQos0) {
  reader("a").vanishes();
  publish(1200);
  publish(50, 0);
  EXPECT_EQ(queued("a"), 1200U);
  EXPECT_EQ(h->broker.clients().list("a").at(0).queue_max, 0U);
  EXPECT_EQ(h->metrics().messages_evicted_acknowledged, 0U);
  EXPECT_EQ(h->broker.take_surplus_growth(), 200U);
}

TEST_F(QueueSurplus, NeedsADurableSessionAndAnUnsetLength) {
  for (const Config& config : {Config{.queue_messages_max_set = true}, Config{.durable_sessions = false}}) {
    disk.clear();
    crash(config);
    reader("a").vanishes();
    publish(1010);
    EXPECT_EQ(queued("a"), 1000U);
    EXPECT_EQ(h->broker.clients().list("a").at(0).queue_max, 1000U);
  }
}

TEST_F(QueueSurplus, EndsAtTheByteLimit) {
  crash({.queue_bytes_max = 200'000});
  reader("a").vanishes();
  publish(4000);
  EXPECT_GT(queued("a"), 1000U);
  EXPECT_EQ(h->broker.take_evictions().key, "zone.*.max_mqueue_bytes");
}

TEST_F(QueueSurplus, IsTrimmedFromTheLongestQueueAndNeverBelowTheLength) {
  reader("long").vanishes();
  publish(300);
  reader("short").vanishes();
  publish(1100);
  EXPECT_EQ(trim(trim(UINT64_MAX).largest_bytes / 2).messages, 300U);
  EXPECT_EQ(queued("short"), 1100U);
  EXPECT_EQ(trim(0).messages, 0U);
  EXPECT_EQ(h->broker.take_evictions().key, "node.session_store_max");
  write();
  crash();
  EXPECT_EQ(queued("long"), 1000U);
  EXPECT_EQ(rows(RowKind::message), 1000);
}

TEST_F(QueueSurplus, AClientThatACrashDisconnectedHasTimeToReturn) {
  reader("connected");
  reader("offline").vanishes();
  write();
  crash({.queue_messages_max = 5});
  publish(20);
  EXPECT_EQ(queued("connected"), 20U);
  EXPECT_EQ(queued("offline"), 5U);
  h->now.mono += Delivery::reconnect_grace;
  publish(20);
  EXPECT_EQ(queued("connected"), 20U);
}

TEST_F(QueueSurplus, ARequeuedGroupMessageEvictsNothing) {
  crash({.queue_messages_max = 1});
  TestClient& member = h->connect(durable("a")).subscribes("$share/g/t", 1);
  write();
  member.ignores().vanishes();
  for (const bool requeued : {true, true, true, false}) {
    const SharedPick pick{.group = "$share/g/t", .last_resort = true, .requeued = requeued};
    h->broker.shared().deliver(mqtt::Message::make({.topic = "t", .qos = mqtt::QoS::at_least_once}),
                               {&pick, 1}, h->now);
  }
  EXPECT_EQ(queued("a"), 3U);
}

}  // namespace
}  // namespace meshmq::broker::testing
