#include "node/sessions/moves/frame_dedup.hpp"

#include <gtest/gtest.h>

#include "base/random.hpp"

namespace meshmq::node {
namespace {

class FrameDedup : public ::testing::Test {
 protected:
  std::string noise(std::size_t size) {
    std::string bytes(size, 0);
    for (char& byte : bytes) byte = static_cast<char>(random.next());
    return bytes;
  }
  std::size_t sent_bytes(const std::string& frame, std::size_t kept = 1'000'000) {
    const std::string encoded = sender.encode(frame, kept);
    EXPECT_TRUE(receiver.decode(encoded) == frame);
    return encoded.size();
  }

  Random random{1};
  DedupSender sender;
  DedupReceiver receiver;
};

TEST_F(FrameDedup, CommonContentIsSentOnceAtAnyOffset) {
  const std::string broadcast = noise(100'000);
  EXPECT_LT(sent_bytes(broadcast), 102'000U);
  EXPECT_LT(sent_bytes(noise(77) + broadcast + noise(5)), 4000U);
}

TEST_F(FrameDedup, BothEndsForgetTheSameChunks) {
  const std::string first = noise(50'000);
  const std::string second = noise(50'000);
  sent_bytes(first);
  sent_bytes(second);
  EXPECT_LT(sent_bytes(second, 50'000), 1000U);
  EXPECT_GT(sent_bytes(first, 50'000), 50'000U);
  sender = {};
  EXPECT_GT(sent_bytes(first), 50'000U);
}

TEST_F(FrameDedup, AGapOrATruncatedFrameIsDetected) {
  sent_bytes(noise(9000));
  (void)sender.encode(noise(9000), 5000);
  EXPECT_FALSE(receiver.decode(sender.encode("next", 5000)));
  EXPECT_FALSE(DedupReceiver().decode(DedupSender().encode(noise(100), 0).substr(0, 50)));
}

}  // namespace
}  // namespace meshmq::node
