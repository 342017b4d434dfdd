#include "cluster/forwarding/forward.hpp"

#include <gtest/gtest.h>

namespace meshmq::cluster {
namespace {

class Forwarding : public ::testing::Test {
 protected:
  static mqtt::MessagePtr message_of(std::string_view text) {
    return mqtt::Message::make({.topic = "t", .payload = text});
  }
  void numbered(std::string_view text, ForwardToken token = 0) {
    sender.push_numbered(token, now, message_of(text));
  }
  void unnumbered(std::string_view text) { sender.push_unnumbered(message_of(text)); }
  /// "first_seq: message message"
  static std::string show(Gathered parts) {
    const std::string bytes = in_one_piece(parts);
    if (bytes.empty()) return "";
    const auto frame = decode_forward_frame(bytes);
    if (!frame) return frame.error().message;
    std::string result = std::to_string(frame->seq) + ":";
    for (const auto& [is_numbered, is_shared, message] : frame->messages) {
      result += (is_numbered ? " #" : " ") + std::string(mqtt::Message::decode(message).value()->payload());
    }
    return result;
  }

  Now now{TimePoint(Duration(1000)), 0};
  ForwardSender sender{{.incarnation = 1, .node = "a@h", .worker = 0}, std::chrono::seconds(60)};
};

TEST_F(Forwarding, NothingLeavesBeforeTheWelcome) {
  numbered("m1");
  EXPECT_TRUE(sender.take_frame().empty());
  const auto hello = decode_forward_frame(sender.link_up());
  ASSERT_TRUE(hello.has_value());
  EXPECT_EQ(hello->hello.node, "a@h");
  EXPECT_TRUE(sender.take_frame().empty());
  sender.welcome(0);
  EXPECT_EQ(show(sender.take_frame()), "1: #m1");
  EXPECT_TRUE(sender.take_frame().empty());
}

TEST_F(Forwarding, AcknowledgedMessagesSettleInOrder) {
  sender.link_up();
  sender.welcome(0);
  numbered("m1", 11);
  unnumbered("q");
  numbered("m2", 12);
  EXPECT_EQ(show(sender.take_frame()), "1: #m1 q #m2");
  EXPECT_EQ(sender.acknowledge(1), std::vector<ForwardToken>{11});
  EXPECT_EQ(sender.acknowledge(1), std::vector<ForwardToken>{});
  numbered("m3", 13);
  EXPECT_EQ(show(sender.take_frame()), "3: #m3");
  EXPECT_EQ(sender.acknowledge(3), (std::vector<ForwardToken>{12, 13}));
  EXPECT_EQ(sender.queued_bytes(), 0U);
}

TEST_F(Forwarding, AFreshLinkResendsWhatTheReceiverDoesNotHave) {
  sender.link_up();
  sender.welcome(0);
  numbered("m1", 11);
  numbered("m2", 12);
  sender.take_frame();
  numbered("m3", 13);
  sender.link_down();
  numbered("m4", 14);
  unnumbered("q");
  sender.link_up();
  EXPECT_EQ(sender.welcome(1), std::vector<ForwardToken>{11});
  EXPECT_EQ(show(sender.take_frame()), "2: #m2 #m3 #m4 q");
  EXPECT_EQ(sender.acknowledge(4), (std::vector<ForwardToken>{12, 13, 14}));
}

TEST_F(Forwarding, WhatHasGatheredLeavesInFramesOfBoundedSize) {
  sender.link_up();
  const std::string big(ForwardSender::frame_bytes * 2 / 3, 'x');
  for (int i = 0; i < 5; ++i) numbered(big);
  unnumbered("q");
  numbered("m6");
  sender.welcome(0);
  EXPECT_EQ(show(sender.take_frame()), "1: #" + big + " #" + big);
  EXPECT_EQ(show(sender.take_frame()), "3: #" + big + " #" + big);
  EXPECT_EQ(show(sender.take_frame()), "5: #" + big + " #m6 q");
  EXPECT_TRUE(sender.take_frame().empty());
  numbered("m7");
  EXPECT_EQ(show(sender.take_frame()), "7: #m7");
  sender.acknowledge(7);
  EXPECT_EQ(sender.queued_bytes(), 0U);
}

TEST_F(Forwarding, ALargePayloadIsSentAndResentFromItsMessage) {
  const std::string text(mqtt::Message::large_payload_bytes, 'x');
  const mqtt::MessagePtr large = message_of(text);
  numbered("before");
  sender.push_numbered(0, now, large);
  numbered("behind");
  for (int link = 0; link < 2; ++link) {
    sender.link_up();
    sender.welcome(0);
    const Gathered frame = sender.take_frame();
    ASSERT_EQ(frame.size(), 3U);
    EXPECT_TRUE(frame[1].data() == large->payload().data());
    EXPECT_EQ(show(frame), "1: #before #" + text + " #behind");
  }
}

TEST_F(Forwarding, FullBatchesOfABrokenLinkAreNotCountedAnyMore) {
  sender.welcome(0);
  unnumbered(std::string(ForwardSender::frame_bytes, 'x'));
  unnumbered("q");
  EXPECT_GT(sender.queued_bytes(), ForwardSender::frame_bytes);
  sender.link_down();
  EXPECT_EQ(sender.queued_bytes(), 0U);
}

TEST_F(Forwarding, AMessageKeepsItsPartsWhateverTheirLengthsAndTimes) {
  for (const std::size_t length : {0U, 127U, 128U, 16'383U, 16'384U}) {
    const std::string properties(length, 'p');
    std::string bytes;
    mqtt::Message::make(
        {.topic = "t", .payload = "x", .properties = properties, .expiry_s = 5, .created_at = INT64_MAX})
        ->encode(bytes);
    const mqtt::MessagePtr decoded = mqtt::Message::decode(bytes, 1000).value();
    EXPECT_EQ(decoded->properties(), properties);
    EXPECT_EQ(decoded->payload(), "x");
    EXPECT_FALSE(decoded->expired(0)) << "its time has overflowed";
  }
}

TEST_F(Forwarding, WhatWaitsTooLongForANodeIsDroppedAndTold) {
  numbered("m1", 11);
  now.mono += std::chrono::seconds(30);
  numbered("m2", 12);
  now.mono += std::chrono::seconds(31);
  EXPECT_EQ(sender.expire(now), std::vector<ForwardToken>{11});
  sender.link_up();
  sender.welcome(0);
  EXPECT_EQ(show(sender.take_frame()), "2: #m2");
}

TEST_F(Forwarding, GarbageIsRefused) {
  EXPECT_FALSE(decode_forward_frame("").has_value());
  EXPECT_FALSE(decode_forward_frame("\x09").has_value());
  sender.link_up();
  sender.welcome(0);
  numbered("m1");
  const std::string frame = in_one_piece(sender.take_frame());
  for (std::size_t n = 18; n < frame.size(); ++n) {
    EXPECT_FALSE(decode_forward_frame(std::string_view(frame).substr(0, n)).has_value()) << n;
  }
}

}  // namespace
}  // namespace meshmq::cluster
