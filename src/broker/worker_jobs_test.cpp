// Work of a worker that grows with a packet or a table takes several steps.

#include <gtest/gtest.h>

#include <set>

#include "broker/testing/broker_harness.hpp"

namespace meshmq::broker::testing {
namespace {

class WorkerJobs : public ::testing::Test {
 protected:
  static constexpr std::size_t many = 2 * Jobs::slice_units + 500;

  WorkerJobs() {
    for (std::size_t n = 0; n < many; ++n)
      names.push_back((n % 5 == 1 ? "$share/g/" : "t/") + std::to_string(n));
    for (const std::string& name : names) wanted.push_back({name});
  }
  void subscribe_to_all() { client.sends(mqtt::Subscribe{.packet_id = 9, .subscriptions = wanted}); }
  void connect_many() {
    for (std::size_t n = 0; n < many; ++n)
      h.connect({.client_id = "c" + std::to_string(10'000 + n * 7919 % many), .session_expiry_s = 1});
  }
  Stats stats() { return h.broker.clients().stats(); }
  std::size_t steps() {
    std::size_t count = 0;
    for (; h.broker.has_work(); ++count) h.broker.work(h.now);
    return count;
  }

  Harness h;
  TestClient& client = h.connect("a");
  std::vector<std::string> names;
  std::vector<mqtt::Subscription> wanted;
};

TEST_F(WorkerJobs, LargePacketsAreAppliedInPartsAndAcknowledgedOnce) {
  client.sends(mqtt::Publish{.topic = "t/0", .payload = "v", .retain = true});
  wanted.back().qos = mqtt::QoS::at_least_once;
  h.router.hold_subscribes = true;
  subscribe_to_all();
  EXPECT_EQ(stats().subscriptions, 1000U);
  h.router.hold_subscribes = false;
  h.run();
  EXPECT_EQ(stats().subscriptions, many);
  EXPECT_EQ(h.router.route_count(), many / 5 * 4);
  std::string suback = "SUBACK id=9";
  for (std::size_t n = 1; n < many; ++n) suback += " code=0";
  EXPECT_TRUE(
      client.receives().ends_with(lines(suback + " code=1", "PUBLISH topic='t/0' retain payload='v'")));

  const std::vector<std::string_view> filters(names.begin(), names.end());
  h.router.hold_subscribes = true;
  client.sends(mqtt::Unsubscribe{.packet_id = 8, .filters = filters}).subscribes(names.back());
  EXPECT_EQ(stats().subscriptions, many - 1000);
  h.router.hold_subscribes = false;
  h.run();
  EXPECT_EQ(stats().subscriptions, 1U) << "the later packet has waited";
  EXPECT_NE(client.receives().find("UNSUBACK id=8"), std::string::npos);
}

TEST_F(WorkerJobs, AProtocolErrorInTheLastPartChangesNothing) {
  wanted.push_back({.filter = "$share/g/t", .no_local = true});
  subscribe_to_all();
  EXPECT_TRUE(client.closed());
  EXPECT_EQ(h.router.take(), "");
}

TEST_F(WorkerJobs, ALargePacketEndsWithItsClient) {
  h.router.hold_subscribes = true;
  subscribe_to_all();
  client.vanishes();
  h.connect("a");
  h.router.hold_subscribes = false;
  h.run();
  EXPECT_EQ(stats().subscriptions, 0U);
}

TEST_F(WorkerJobs, TheSubscriptionsOfOneSessionAreListedInSlices) {
  subscribe_to_all();
  std::set<std::string> seen;
  for (ListingProgress at; !at.complete; client.unsubscribes(names[1])) {
    const auto slice = h.broker.clients().subscriptions("a", {}, &at);
    EXPECT_LT(slice.size(), many);
    for (const auto& row : slice) seen.insert(row.filter);
  }
  EXPECT_EQ(seen.size(), many - 1);
}

TEST_F(WorkerJobs, ThePagesTotalLeavesOutSessionsThatAreEnding) {
  subscribe_to_all();
  for (const char* id : {"b", "c"}) h.connect(id).subscribes("t").subscribes("$share/g/t");
  h.broker.clients().kick("a", h.now);
  for (int round = 0; round < 2; ++round, steps()) {
    ListingProgress at;
    EXPECT_EQ(h.broker.clients().subscriptions({}, {.rows_max = 1}, &at).size(), 2U);
    EXPECT_EQ(at.omitted, 2U);
  }
}

TEST_F(WorkerJobs, APageOfClientsVisitsOnlyItsRows) {
  connect_many();
  for (int n = 10'000; n < 10'300; ++n) h.broker.clients().kick("c" + std::to_string(n), h.now);
  ListingProgress at;
  EXPECT_EQ(h.broker.clients().list({}, {.rows_max = 10}, &at).at(9).client_id, "c10308");
  EXPECT_TRUE(at.complete);
  EXPECT_EQ(at.visited, 10U);
  EXPECT_EQ(at.omitted, stats().sessions - 10);
  EXPECT_TRUE(std::ranges::is_sorted(h.broker.clients().list(), {}, &ClientInfo::client_id));
}

TEST_F(WorkerJobs, PassesOverAllClientsTakeSeveralSteps) {
  connect_many();
  for (const std::size_t limit : {7U, 8U}) {
    h.config.subscriptions_max = limit;
    h.broker.reconfigure(h.config);
    h.connect("b" + std::to_string(limit));
  }
  h.broker.reconfigure(h.config);
  EXPECT_GE(steps(), 4U);
  EXPECT_EQ(h.broker.clients().list("b7").at(0).zone, 0U) << "its settings are still known";

  int answers = 0;
  h.broker.publishing().long_queues(0, h.now, [&](const LongQueues&) { ++answers; });
  h.broker.trim_surplus(0, Shortage::store, h.now, [&](Surplus) { ++answers; });
  EXPECT_EQ(steps(), 4U);
  EXPECT_EQ(answers, 2);

  h.broker.clients().review(
      {}, [](const ConnectedClient&) { return mqtt::ReasonCode::not_authorized; }, h.now);
  EXPECT_GT(steps(), 10U);
  EXPECT_EQ(stats().connections, 0U);

  h.now.mono += std::chrono::seconds(2);
  h.broker.tick(h.now);
  EXPECT_GT(steps(), 10U);
  EXPECT_EQ(stats().sessions, 0U);
}

TEST_F(WorkerJobs, UnsentRetainedMessagesAreReleasedInSlices) {
  for (std::size_t n = 0; n < many; ++n)
    h.router.retain(
        mqtt::Message::make({.topic = std::to_string(n), .payload = "v", .qos = mqtt::QoS::at_least_once}),
        {});
  client.subscribes("#", 1);
  h.broker.clients().kick("a", h.now);
  EXPECT_EQ(steps(), 3U);
}

}  // namespace
}  // namespace meshmq::broker::testing
