#include "node/forwarding/unflushed_peers.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

TEST(UnflushedPeers, MessagesAreStragglersUntilTheBarrierOfTheirOwnNode) {
  UnflushedPeers peers;
  const auto straggles = [&](std::uint16_t peer) {
    return peers.is_straggler(*mqtt::Message::make({.topic = "t", .origin = peer}));
  };
  peers.add(1);
  peers.add(2);
  peers.passed(1, 5);
  peers.expect(5);
  peers.add(3);
  peers.passed(2, 4);
  EXPECT_FALSE(straggles(1));
  EXPECT_FALSE(straggles(3));
  EXPECT_FALSE(peers.take_barrier_wanted());
  EXPECT_TRUE(straggles(2));
  EXPECT_TRUE(peers.take_barrier_wanted());
  peers.passed(2, 6);
  EXPECT_FALSE(straggles(2));
}

}  // namespace
}  // namespace meshmq::node
