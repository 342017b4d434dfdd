// A merge keeps the messages that a durable queue has beyond the default of max_mqueue_len.

#include <gtest/gtest.h>

#include "broker/testing/moving_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

using MergedSurplus = MovingSession;

TEST_F(MergedSurplus, SurvivesTheArrivalOfANewerSession) {
  const auto subscribe_and_leave = [this] {
    TestClient& client = h->connecting(durable("a"));
    write();
    client.subscribes({.filter = "t", .qos = mqtt::QoS::at_least_once});
    write();
    client.ignores().vanishes();
    write();
  };
  subscribe_and_leave();
  const std::string newer = exported();
  disk.clear();
  // A node loads the local queue before such a merge.
  crash(Config{.paging = {.front = {10'000, 10'000'000}}});
  subscribe_and_leave();
  for (std::uint64_t id = 1; id <= Config().queue_messages_max + 5; ++id)
    h->delivers({.topic = "t", .payload = "x", .qos = mqtt::QoS::at_least_once, .id = id});
  ASSERT_TRUE(transfer().import(newer, h->now, true));
  EXPECT_EQ(h->broker.metrics().messages_evicted_acknowledged, 0U);
}

}  // namespace
}  // namespace meshmq::broker::testing
