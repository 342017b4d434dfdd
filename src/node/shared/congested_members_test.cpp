// Shared groups and congested links.

#include <gtest/gtest.h>

#include <string>

#include "cluster/routing/route_table.hpp"
#include "node/shared/shared_routing.hpp"

namespace meshmq::node {
namespace {

struct SecondSlotLags final : EnvelopePort {
  bool send(cluster::Slot, Envelope, broker::Token) override { return false; }
  bool usable(cluster::Slot) const override { return true; }
  bool lags(cluster::Slot slot) const override { return slot.value == 2; }
};

/// Of 100 messages, for a group with one more member behind a healthy link.
std::size_t picks_behind_congestion(broker::SharedStrategy strategy, bool other_is_online) {
  Config config;
  config.broker.shared_strategy = strategy;
  cluster::RouteTable routes;
  for (const std::uint32_t slot : {1U, 2U}) {
    routes.set_live(cluster::Slot(slot), true);
    routes.set_group("$share/g/+", {cluster::Slot(slot), {slot == 2 || other_is_online ? 1U : 0U, 1}, slot});
  }
  SecondSlotLags port;
  SharedRouting routing(config, cluster::Slot(0), routes, port, 1);
  cluster::RouteMatch match;
  routes.match("0", match);
  std::size_t count = 0;
  for (int i = 0; i < 100; ++i) {
    routing.pick(match, mqtt::Message::make({.topic = std::to_string(i)}), {});
    count += routing.picks_for(cluster::Slot(2)).size();
  }
  return count;
}

TEST(CongestedMembers, ArePassedOverForConnectedOnesOnly) {
  EXPECT_EQ(picks_behind_congestion(broker::SharedStrategy::round_robin, true), 0U);
  EXPECT_EQ(picks_behind_congestion(broker::SharedStrategy::round_robin, false), 100U);
}

TEST(CongestedMembers, KeepTheirKeysUnderAHashStrategy) {
  EXPECT_GT(picks_behind_congestion(broker::SharedStrategy::hash_topic, true), 25U);
}

}  // namespace
}  // namespace meshmq::node
