#include <gtest/gtest.h>

#include <atomic>
#include <deque>
#include <thread>

#include "net/stages/stage.hpp"
#include "net/testing/raw_client.hpp"
#include "net/testing/test_node.hpp"

namespace meshmq::net {
namespace {

struct HandshakeCounts {
  std::atomic<bool> backlog_filled = false;
  std::atomic<int> accepted = 0;
  std::atomic<int> handled = 0;
  std::atomic<int> last_of_batch = 0;  ///< handshakes behind which at most one accepted connection waited
};

/// Occupies its worker as the signature of a very large key does.
class SlowHandshake final : public Stage {
 public:
  explicit SlowHandshake(HandshakeCounts& counts) : counts_(counts) { ++counts_.accepted; }
  StageStatus receive(std::string_view& bytes, StageIo&) override {
    bytes = {};
    counts_.backlog_filled.wait(false);
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
    if (counts_.accepted - ++counts_.handled <= 1) ++counts_.last_of_batch;
    return StageStatus::handshake;
  }
  bool send(std::span<const iovec>, std::string&) override { return true; }
  void close(std::string&) override {}
  void describe(PeerFacts&) const override {}
  std::string error() const override { return {}; }

 private:
  HandshakeCounts& counts_;
};

TEST(HandshakeStorm, SlowHandshakesDoNotMakeTheWorkerAcceptMoreAtOnce) {
  constexpr int clients_count = 150;
  HandshakeCounts counts;
  testing::TestNodeOptions options;
  options.workers = 1;
  options.listener.make_stage = [&] { return std::make_unique<SlowHandshake>(counts); };
  testing::TestNode node(options);
  std::deque<testing::RawClient> clients;
  for (int i = 0; i < clients_count; ++i) clients.emplace_back(node.port()).send("hello");
  counts.backlog_filled = true;
  counts.backlog_filled.notify_all();
  ASSERT_TRUE(testing::TestNode::eventually([&] { return counts.handled == clients_count; }));
  EXPECT_GT(counts.last_of_batch, 10);
}

}  // namespace
}  // namespace meshmq::net
