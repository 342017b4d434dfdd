#include <gtest/gtest.h>

#include "cluster/routing/route_table.hpp"
#include "node/shared/shared_routing.hpp"

namespace meshmq::node {
namespace {

struct UnusedEnvelopePort final : EnvelopePort {
  bool send(cluster::Slot, Envelope, broker::Token) override { return false; }
  bool usable(cluster::Slot) const override { return false; }
  bool lags(cluster::Slot) const override { return false; }
};

TEST(UnmatchedHints, AreBoundedBySizeAndAgeAndCounted) {
  const mqtt::MessagePtr message = mqtt::Message::make({.topic = "t"});
  Config config;
  config.forward_keep_bytes = 4 * (10 * message->footprint() + 1);
  const cluster::RouteTable routes;
  UnusedEnvelopePort port;
  SharedRouting routing(config, cluster::Slot(0), routes, port, 1);
  for (int i = 0; i < 15; ++i) routing.hints().add_unmatched(message, {}, {});
  routing.expire_unmatched({TimePoint(config.forward_keep - Duration(1)), 0});
  EXPECT_EQ(routing.hints().unmatched().size(), 10U);
  routing.expire_unmatched({TimePoint(config.forward_keep), 0});
  EXPECT_EQ(routing.hints().bytes(), 0U);
  EXPECT_EQ(routing.dropped(), 15U);
}

}  // namespace
}  // namespace meshmq::node
