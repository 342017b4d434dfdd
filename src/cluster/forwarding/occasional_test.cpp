#include <gtest/gtest.h>

#include <string>

#include "cluster/forwarding/forward.hpp"

namespace meshmq::cluster {
namespace {

bool arrives_marked(ForwardSender& sender, bool occasional, int ms) {
  sender.push_numbered(0, {TimePoint(Duration(ms)), 0},
                       mqtt::Message::make({.topic = "t", .occasional = occasional}));
  const std::string frame = in_one_piece(sender.take_frame());
  return mqtt::Message::decode(decode_forward_frame(frame)->messages.at(0).bytes).value()->occasional();
}

TEST(OccasionalMessages, AreMarkedOnlyForANewPeerAndWhileNoOtherPublisherUsesTheLink) {
  ForwardSender sender({}, Duration(1000));
  sender.welcome(0);
  EXPECT_FALSE(arrives_marked(sender, true, 1));
  sender.mark_occasional_after(Duration(50));
  EXPECT_TRUE(arrives_marked(sender, true, 2));
  EXPECT_FALSE(arrives_marked(sender, false, 10));
  EXPECT_FALSE(arrives_marked(sender, true, 59));
  EXPECT_TRUE(arrives_marked(sender, true, 60));
}

TEST(OccasionalMessages, AreStoredLikeOthers) {
  std::string marked;
  std::string plain;
  mqtt::Message::make({.topic = "t", .occasional = true})->encode(marked);
  mqtt::Message::make({.topic = "t"})->encode(plain);
  EXPECT_EQ(marked, plain);
}

}  // namespace
}  // namespace meshmq::cluster
