// A node never takes its own fault for the failure of a peer.

#include "node/contract/silence_judge.hpp"
#include "node/retained_and_delayed.hpp"
#include "node/testing/control_harness.hpp"

namespace meshmq::node {
namespace {

TEST_F(ControlTest, ADueMessageWaitsAfterASuspensionAndIsThenPublished) {
  const auto publishes_after = [this](int seconds) {
    now = {now.mono + std::chrono::seconds(seconds), now.wall + WallMillis{1000} * seconds};
    control->tick(now);
    turns();
    const auto is_delayed = [](const ToWorker& message) {
      const auto* request = get_if<PublishRequest>(&message);
      return request != nullptr && request->origin == broker::Origin::delayed;
    };
    return std::ranges::any_of(ports.workers[0], is_delayed) ||
           std::ranges::any_of(ports.workers[1], is_delayed);
  };
  join_silent_peer();
  turns();
  ASSERT_TRUE(
      control->messages().delayed().add(mqtt::Message::make({.topic = "t", .id = 1}), now.wall + 9000, now));
  EXPECT_FALSE(publishes_after(30));
  EXPECT_FALSE(publishes_after(3)) << "the peer's rows have not arrived";
  for (int second = 0; second < 8; ++second) publishes_after(1);
  EXPECT_TRUE(publishes_after(1));
}

}  // namespace
}  // namespace meshmq::node
