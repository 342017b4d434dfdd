#include "node/integration/worker_births.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

TEST(WorkerBirths, RebirthRequestsAreLimitedForEachEdgeNodeAndInTotal) {
  const RuleSettings settings{.request_rebirths = true};
  WorkerBirths births(settings);
  Now now{};
  const auto requests_for = [&](std::size_t edge_nodes) {
    for (std::size_t i = 0; i < edge_nodes; ++i)
      births.count_unresolved(*mqtt::Message::make({.topic = "spBv1.0/g/DDATA/" + std::to_string(i) + "/d"}),
                              1, now.mono);
    return births.take_rebirth_requests(now);
  };
  EXPECT_EQ(requests_for(1).at(0)->topic(), "spBv1.0/g/NCMD/0");
  EXPECT_TRUE(requests_for(1).empty());
  EXPECT_EQ(requests_for(2 * WorkerBirths::rebirths_max).size(), WorkerBirths::rebirths_max - 1);
  now.mono += WorkerBirths::rebirth_interval;
  EXPECT_TRUE(requests_for(0).empty());
  EXPECT_EQ(requests_for(1).size(), 1U);
}

}  // namespace
}  // namespace meshmq::node
