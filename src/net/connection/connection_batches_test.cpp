#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "net/testing/raw_client.hpp"
#include "net/testing/test_node.hpp"

namespace meshmq::net {
namespace {

/// With an io_uring, and without.
class ConnectionBatches : public ::testing::TestWithParam<bool> {
 protected:
  static constexpr std::size_t client_count = 70;

  static testing::TestNodeOptions options() {
    testing::TestNodeOptions chosen;
    chosen.io_uring = GetParam();
    return chosen;
  }
  static std::string name(std::size_t client) { return "c" + std::to_string(client); }

  void SetUp() override {
    for (std::size_t i = 0; i < client_count; ++i) {
      ASSERT_EQ(clients.emplace_back(node.port()).connect(name(i)), 0);
      ASSERT_TRUE(clients.back().subscribe(name(i)));
    }
  }

  testing::TestNode node{options()};
  std::vector<testing::RawClient> clients;
};

TEST_P(ConnectionBatches, CarryPacketsOfAnySizeInOrder) {
  const auto payload = [](std::size_t client, int round) {
    return std::to_string(round) + std::string(client * client * 2, 'x');
  };
  for (int round = 0; round < 6; round += 2) {
    node.at_once([&] {
      for (std::size_t i = 0; i < client_count; ++i) {
        clients[i].send(testing::publish_packet(name(i), payload(i, round)) +
                        testing::publish_packet(name(i), payload(i, round + 1)));
      }
    });
    for (std::size_t i = 0; i < client_count; ++i) {
      ASSERT_EQ(testing::payload_of(clients[i].receive().value()), payload(i, round));
      ASSERT_EQ(testing::payload_of(clients[i].receive().value()), payload(i, round + 1));
    }
  }
}

TEST_P(ConnectionBatches, EndEachConnectionForItsOwnReason) {
  testing::RawClient successor(node.port());
  ASSERT_TRUE(testing::TestNode::eventually([&] { return node.connections() == client_count + 1; }));
  node.at_once([&] {
    clients[0].send(testing::disconnect_packet());
    clients[1].close();
    clients[2].abort();
    successor.send(testing::connect_packet(name(3)));
    clients[3].close();
    clients[4].send(testing::pingreq_packet());
  });
  EXPECT_EQ(clients[4].receive().value().type, 13);
  EXPECT_EQ(successor.receive().value().type, 2);
  ASSERT_TRUE(testing::TestNode::eventually([&] { return node.connections() == client_count - 3; }));
  const std::vector<std::pair<std::string, std::uint64_t>> expected{
      {"discarded", 1}, {"normal", 1}, {"tcp_closed", 1}, {"tcp_error", 1}};
  EXPECT_EQ(node.shutdowns(), expected);
}

TEST_P(ConnectionBatches, HandleTheLastWordsOfAClientBeforeItsNextConnection) {
  testing::RawClient again;
  node.at_once([&] {
    clients[0].send(testing::publish_packet(name(1), "last") + testing::disconnect_packet());
    again = testing::RawClient(node.port());
    again.send(testing::connect_packet(name(0)));
  });
  EXPECT_EQ(testing::payload_of(clients[1].receive().value()), "last");
}

INSTANTIATE_TEST_SUITE_P(Ring, ConnectionBatches, ::testing::Bool());

}  // namespace
}  // namespace meshmq::net
