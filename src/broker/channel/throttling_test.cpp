// Rate limits and quotas. A bucket lets one more pass than it holds: the one that makes the debt.

#include "broker/channel/throttling.hpp"

#include <gtest/gtest.h>

#include <string>

#include "broker/testing/broker_harness.hpp"

namespace meshmq::broker::testing {
namespace {

using namespace std::chrono_literals;

void flood(TestClient& client, int count, int qos = 0, std::size_t bytes = 1) {
  for (int i = 0; i < count; ++i) client.publishes("t", std::string(bytes, 'x'), qos);
}

std::uint64_t routed_by(const Harness& h) {
  return h.metrics().messages_publish;
}

TEST(Throttling, ABurstPassesAndTheRestFollowsAtTheRateInOrder) {
  Harness h({.limits = {.messages_in = {10, 2s}}});
  auto& reader = h.connect("reader").subscribes("t").ignores();
  auto& fast = h.connect("fast");
  std::string expected;
  for (int i = 0; i < 40; ++i) {
    fast.publishes("t", std::to_string(i));
    expected += lines("PUBLISH topic='t' payload='" + std::to_string(i) + "'");
  }
  EXPECT_EQ(routed_by(h), 11U);
  h.advance(3s);
  EXPECT_EQ(routed_by(h), 26U);
  h.advance(3s);
  EXPECT_EQ(reader.receives(), expected);
  EXPECT_EQ(h.metrics().rate_limit_conn_messages_in, 29U);
  h.advance(60s);
  flood(fast, 40);
  EXPECT_EQ(routed_by(h), 51U) << "a long rest earns one burst";
}

TEST(Throttling, EachConnectionHasItsOwnBucketAndOtherZonesHaveNone) {
  Harness h({.limits = {.messages_in = {1, 1h}}, .more_zones = {Config()}});
  flood(h.connect("a"), 5);
  auto& b = h.connect("b");
  flood(b, 2);
  EXPECT_EQ(b.sends(mqtt::Pingreq{}).receives(), lines("PINGRESP"));
  flood(h.open(Peer{.name = "10.0.0.9:1", .zone = 1}).sends(mqtt::Connect{.client_id = "c"}), 5);
  EXPECT_EQ(routed_by(h), 2U + 2 + 5);
}

TEST(Throttling, APacketAboveTheLimitOfBytesPassesAndTheNextWaitsBeyondItsKeepalive) {
  Harness h({.limits = {.bytes_in = {100, 1s}}});
  auto& client = h.connect(mqtt::Connect{.keep_alive_s = 1, .client_id = "a"});
  flood(client, 2, 1, 1000);
  h.advance(9s);
  EXPECT_EQ(routed_by(h), 1U);
  h.advance(1s);
  EXPECT_EQ(routed_by(h), 2U);
  EXPECT_EQ(h.metrics().rate_limit_conn_bytes_in, 1U);
  EXPECT_FALSE(client.closed());
  h.advance(3s);
  EXPECT_TRUE(client.closed()) << "silence counts again";
}

TEST(Throttling, AQuotaCountsCopiesAndRefusesWhoCanBeTold) {
  Harness h({.limits = {.routing = {5, 1s}}});
  for (const char* id : {"r1", "r2"}) h.connect(id).subscribes("t");
  auto& client = h.connect("a");
  flood(client, 3, 1);
  client.sends(mqtt::Publish{.topic = "t", .topic_alias = 1, .packet_id = 4, .qos = mqtt::QoS::exactly_once});
  EXPECT_EQ(client.receives(),
            lines("PUBACK id=1", "PUBACK id=2", "PUBACK id=3 reason=97", "PUBREC id=4 reason=97"));
  EXPECT_EQ(h.metrics().quota_conn_messages_routing, 2U);
  h.advance(200ms);
  mqtt::Publish again{.topic_alias = 1, .packet_id = 4, .qos = mqtt::QoS::exactly_once};
  EXPECT_EQ(client.sends(again).receives(), lines("PUBREC id=4"));
  again.dup = true;
  EXPECT_EQ(client.sends(again).receives(), lines("PUBREC id=4")) << "what was taken is not refused later";
  EXPECT_EQ(routed_by(h), 3U);
}

TEST(Throttling, AQuotaSlowsWhoCannotBeTold) {
  Harness h({.limits = {.routing = {2, 1s}}});
  flood(h.connect("old", mqtt::Version::v3_1_1), 5, 1);
  flood(h.connect("new"), 5, 0);
  EXPECT_EQ(routed_by(h), 6U);
  h.advance(2s);
  EXPECT_EQ(routed_by(h), 10U);
}

TEST(Throttling, ClientsThatWaitForTheOverallQuotaTakeTurns) {
  Harness h({.limits = {.overall_routing = {5, 1s, "all"}}});
  for (const char* id : {"a", "b", "c"}) flood(h.connect(id), 100);
  h.advance(6s);
  EXPECT_EQ(routed_by(h), 36U);
  EXPECT_EQ(h.broker.clients().list("c").at(0).traffic.publishes_received, 10U);
}

TEST(Throttling, WorkersChargeWhatTheOthersHaveRouted) {
  const Config config{.limits = {.overall_routing = {2, 1h, "all"}}};
  Harness home(config);
  Harness other(config);
  for (const char* id : {"r1", "r2"}) other.connect(id).subscribes("t");
  flood(home.connect("a"), 1);
  other.delivers({.topic = "t", .publisher = "a"});
  other.delivers({.topic = "t", .publisher = "a", .origin = 7});
  home.broker.throttling().charge(other.broker.throttling().take_use(other.now), home.now);
  const QuotaUse use = home.broker.throttling().take_use(home.now);
  EXPECT_EQ(use.of_zones.at("all"), 3U);
  other.broker.throttling().charge(use, other.now);
  other.broker.reconfigure(config);
  EXPECT_EQ(other.connect("b").publishes("t", "", 1).receives(), lines("PUBACK id=1 reason=97"));
  EXPECT_TRUE(other.broker.throttling().take_use(other.now).empty()) << "reports do not echo";
}

TEST(Throttling, LimitsComeAndGoWhileAClientIsConnected) {
  Harness h;
  auto& client = h.connect("a");
  EXPECT_FALSE(h.broker.throttling().on());
  h.broker.reconfigure({.limits = {.messages_in = {1, 1h}}});
  flood(client, 10);
  EXPECT_EQ(routed_by(h), 2U);
  EXPECT_FALSE(h.broker.throttling().set_rates("nobody", {}));
  EXPECT_TRUE(h.broker.throttling().set_rates("a", {.messages_in = {4, 1h}}));
  h.broker.reconfigure({});
  h.advance(1s);
  EXPECT_EQ(routed_by(h), 5U);
  h.broker.throttling().set_rates("a", {});
  h.advance(1s);
  EXPECT_EQ(routed_by(h), 10U);
}

}  // namespace
}  // namespace meshmq::broker::testing
