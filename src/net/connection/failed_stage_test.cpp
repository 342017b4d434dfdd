#include <gtest/gtest.h>

#include "net/stages/stage.hpp"
#include "net/testing/raw_client.hpp"
#include "net/testing/test_node.hpp"

namespace meshmq::net {
namespace {

/// Passes bytes through. At a '!' it yields many messages and fails, as a compressed WebSocket frame can.
class FailsAfterBurst final : public Stage {
 public:
  StageStatus receive(std::string_view& bytes, StageIo& io) override {
    failed_ = failed_ || bytes == "!";
    if (!failed_) io.up += bytes;
    for (int i = 0; bytes == "!" && i < 3000; ++i)
      io.up += testing::publish_packet("t", std::string(1000, '.'));
    bytes = {};
    return failed_ ? StageStatus::failed : StageStatus::ready;
  }
  bool send(std::span<const iovec> plain, std::string& down) override {
    for (const iovec& part : plain) down.append(static_cast<const char*>(part.iov_base), part.iov_len);
    return !failed_;
  }
  void close(std::string&) override {}
  void describe(PeerFacts&) const override {}
  std::string error() const override { return "too long"; }

 private:
  bool failed_ = false;
};

TEST(FailedStage, MayAlsoFailToSendWhileItsLastInputIsHandled) {
  testing::TestNodeOptions options;
  options.listener.make_stage = [] { return std::make_unique<FailsAfterBurst>(); };
  testing::TestNode node(options);
  testing::RawClient client(node.port());
  ASSERT_EQ(client.connect("a"), 0);
  ASSERT_TRUE(client.subscribe("t"));
  client.send("!");
  EXPECT_TRUE(testing::TestNode::eventually([&] { return node.listener().stats().connections == 0; }));
  EXPECT_EQ(testing::RawClient(node.port()).connect("b"), 0);
}

}  // namespace
}  // namespace meshmq::net
