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
  std::atomic<int> in_small_batch = 0;  ///< handshakes behind which at most eight connections waited
};

/// Occupies its worker as the signature of a very large key does.
/// Destroying the stage is slow too, which stands for the other work of a busy worker.
class SlowKeyExchange final : public Stage {
 public:
  explicit SlowKeyExchange(HandshakeCounts& counts) : counts_(counts) { ++counts_.accepted; }
  ~SlowKeyExchange() override { std::this_thread::sleep_for(std::chrono::milliseconds(2)); }
  StageStatus receive(std::string_view& bytes, StageIo&) override {
    bytes = {};
    exchanged_ = true;
    counts_.backlog_filled.wait(false);
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
    if (counts_.accepted - ++counts_.handled <= 8) ++counts_.in_small_batch;
    return StageStatus::failed;
  }
  bool awaits_key_exchange() const override { return !exchanged_; }
  bool send(std::span<const iovec>, std::string&) override { return true; }
  void close(std::string&) override {}
  void describe(PeerFacts&) const override {}
  std::string error() const override { return {}; }

 private:
  HandshakeCounts& counts_;
  bool exchanged_ = false;
};

TEST(HandshakeStorm, ABusyWorkerAcceptsFewSlowKeyExchangesAtOnce) {
  constexpr int clients_count = 200;
  HandshakeCounts counts;
  testing::TestNodeOptions options;
  options.workers = 1;
  options.listener.make_stage = [&] { return std::make_unique<SlowKeyExchange>(counts); };
  testing::TestNode node(options);
  std::deque<testing::RawClient> clients;
  for (int i = 0; i < clients_count; ++i) clients.emplace_back(node.port()).send("hello");
  counts.backlog_filled = true;
  counts.backlog_filled.notify_all();
  ASSERT_TRUE(testing::TestNode::eventually([&] { return counts.handled == clients_count; }));
  EXPECT_GT(counts.in_small_batch, 80);
}

}  // namespace
}  // namespace meshmq::net
