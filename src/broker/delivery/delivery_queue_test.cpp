// What a full queue evicts, what expires in it, and QoS 0 for a client that reads slowly.

#include <gtest/gtest.h>

#include "broker/testing/broker_harness.hpp"
#include "broker/transfer/session_transfer.hpp"

namespace meshmq::broker::testing {
namespace {

const mqtt::Connect absent_client{.clean_start = false, .client_id = "a", .session_expiry_s = 1000};

/// The first character of each payload that has come.
std::string initials(TestClient& client) {
  std::string all;
  client.reads([&](const mqtt::Packet& packet) {
    if (const auto* publish = std::get_if<mqtt::Publish>(&packet)) all += publish->payload.front();
  });
  return all;
}

/// Capital letters at QoS 1, small ones at QoS 0.
void deliver_letters(Harness& h, std::string_view letters, std::size_t size = 1) {
  for (const char letter : letters) {
    const auto qos = letter < 'a' ? mqtt::QoS::at_least_once : mqtt::QoS::at_most_once;
    h.delivers({.topic = "t", .payload = std::string(size, letter), .qos = qos, .created_at = h.now.wall});
  }
}

TEST(Eviction, TakesQos0FirstUnderEitherLimit) {
  for (const Config& config : {Config{.queue_messages_max = 3}, Config{.queue_bytes_max = 3500}}) {
    Harness h(config);
    h.connect(absent_client).subscribes("t", 1).vanishes();
    deliver_letters(h, "AbcdEfg", 1000);
    EXPECT_EQ(h.metrics().delivery_dropped_queue_full, 4U);
    EXPECT_EQ(h.metrics().messages_evicted_acknowledged, 0U);
    EXPECT_EQ(h.broker.take_evictions().count, 0U);
    EXPECT_EQ(initials(h.connecting(absent_client)), "AEg");
  }
}

TEST(Eviction, OfAnAcknowledgedMessageIsReportedWithClientAndKey) {
  Harness h({.queue_messages_max = 2});
  h.connect(absent_client).subscribes("t", 1).vanishes();
  deliver_letters(h, "ABxCD");
  EXPECT_EQ(h.metrics().messages_evicted_acknowledged, 2U);
  const Evictions evictions = h.broker.take_evictions();
  EXPECT_EQ(evictions.count, 2U);
  EXPECT_EQ(evictions.client_id, "a");
  EXPECT_EQ(evictions.key, "zone.*.max_mqueue_len");
  EXPECT_EQ(initials(h.connecting(absent_client)), "CD");
}

TEST(Eviction, InAForwardingEntryCountsIfTheSessionIsTakenBack) {
  Harness h({.queue_messages_max = 2});
  h.connect(absent_client).subscribes("t", 1).vanishes();
  ASSERT_TRUE(h.broker.transfer().export_snapshot("a", h.now));
  deliver_letters(h, "ABxCD");
  EXPECT_EQ(h.metrics().messages_evicted_acknowledged, 0U);
  h.broker.transfer().take_back("a", false, h.now);
  EXPECT_EQ(h.metrics().messages_evicted_acknowledged, 2U);
  EXPECT_EQ(initials(h.connecting(absent_client)), "CD");
}

TEST(Expiry, SweepsAnOfflineQueueAndLeavesTheWillWaiting) {  // [MQTT-3.3.2-5]
  Harness h;
  TestClient& watcher = h.connect("watcher").subscribes("will").ignores();
  mqtt::Connect connect = absent_client;
  connect.will = mqtt::Will{.topic = "will", .payload = "gone", .delay_s = 100};
  h.connect(connect).subscribes("t", 1).vanishes();
  for (const std::uint32_t expiry_s : {60U, 2U, 10U})
    h.delivers({.topic = "t", .payload = "x", .expiry_s = expiry_s, .created_at = h.now.wall});
  h.advance(std::chrono::seconds(4));
  EXPECT_EQ(h.metrics().delivery_dropped_expired, 1U);
  h.advance(std::chrono::seconds(8));
  EXPECT_EQ(h.metrics().delivery_dropped_expired, 2U);
  EXPECT_EQ(watcher.receives(), "");
}

TEST(Qos0Burst, QueuesWithinTheByteLimitAndGivesWayToQos1) {
  Harness h({.queue_messages_max = 1, .queue_bytes_max = 3500, .output_bytes_max = 100});
  TestClient& a = h.connect("a").subscribes("t", 1).ignores();
  h.slow.insert(a.conn().value);
  deliver_letters(h, "abcdeF", 1000);
  EXPECT_EQ(h.metrics().delivery_dropped_qos0_msg, 1U);
  EXPECT_EQ(h.metrics().delivery_dropped_queue_full, 1U);
  std::string got = initials(a);
  for (int i = 0; i < 5; ++i) {
    h.broker.drained(a.conn(), h.now);
    got += initials(a);
  }
  EXPECT_EQ(got, "acdF");
}

}  // namespace
}  // namespace meshmq::broker::testing
