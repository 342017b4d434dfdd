#include <gtest/gtest.h>

#include "net/loop/worker_thread.hpp"
#include "net/testing/raw_client.hpp"
#include "net/testing/test_node.hpp"

namespace meshmq::net {
namespace {

TEST(OrderPrecedence, AnOrderAppliesToInputThatWasSentAfterIt) {
  testing::TestNode node;
  testing::RawClient client(node.port());
  ASSERT_EQ(client.connect("device"), 0);
  node.at_once([&] {
    node.worker(0).send(node::FenceClients{true});
    client.send(testing::pingreq_packet());
  });
  EXPECT_FALSE(client.receive()) << "the client was served after the order to disconnect it";
}

}  // namespace
}  // namespace meshmq::net
