#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "cluster/cluster_harness.hpp"
#include "cluster/replication/flow_control.hpp"

namespace meshmq::cluster {
namespace {

/// The two ends of a link, whose frames the test carries.
class FlowControlLink : public ::testing::Test, public ClusterPorts {
 protected:
  static constexpr std::size_t budget = 4000;

  FlowControlLink() { sender_.peer_up("b", true); }

  void dial(const std::string&) override {}
  void hang_up(const std::string&) override {}
  void send(const std::string&, std::string frame) override { link_.push_back(std::move(frame)); }
  void save(std::string) override {}
  void operation_done(OperationId, Result<void>) override {}
  void peer_up(Slot, const std::string&, std::uint64_t) override {}
  void peer_down(Slot) override {}
  void message(const std::string&, std::string) override {}
  void peer_gone(Slot) override {}

  std::size_t bytes_on_link() const {
    std::size_t bytes = 0;
    for (const std::string& frame : link_) bytes += frame.size();
    return bytes;
  }
  /// The receiver takes all that is on the link, and its credit arrives after `time`.
  void round_trip(Duration time) {
    sender_.set_time(now_ += time);
    for (const std::string& bytes : std::exchange(link_, {})) {
      const auto frame = wire::decode(bytes);
      ASSERT_TRUE(frame);
      if (const auto* request = get_if<wire::CreditRequest>(&*frame))
        sender_.handle("b", wire::Credit{request->number});
      const auto* piece = get_if<wire::Piece>(&*frame);
      if (const auto whole = piece == nullptr ? std::nullopt : receiver_.assemble("a", *piece))
        received_.push_back(*whole);
    }
    sender_.end_of_turn();
  }

  FlowControl sender_{*this, budget};
  FlowControl receiver_{*this, budget};
  TimePoint now_{};
  std::vector<std::string> link_;
  std::vector<std::string> received_;
};

TEST_F(FlowControlLink, ALargeFrameWaitsBeforeTheLinkAndArrivesWhole) {
  const std::string frame = std::string(50'000, 'x') + std::string(50'000, 'y');
  const FlowControl::Ticket ticket = sender_.send("b", Flow::rows, frame);
  EXPECT_LT(bytes_on_link(), budget * 5 / 4);
  EXPECT_FALSE(sender_.has_left("b", ticket));
  while (!sender_.has_left("b", ticket)) round_trip(Duration(1));
  EXPECT_FALSE(sender_.has_arrived("b", ticket));
  round_trip(Duration(1));
  EXPECT_TRUE(sender_.has_arrived("b", ticket));
  EXPECT_EQ(received_, std::vector{frame});
}

TEST_F(FlowControlLink, TheBudgetGrowsOnADistantLinkAndShrinksWhenIdle) {
  sender_.send("b", Flow::pull, std::string(10'000'000, 'x'));
  for (int i = 0; i < 8; ++i) round_trip(Duration(600));
  EXPECT_GT(sender_.limit("b"), 20 * budget);
  sender_.set_time(now_ + std::chrono::seconds(2));
  EXPECT_EQ(sender_.limit("b"), budget);
}

TEST_F(FlowControlLink, TablesDoNotStarveAReplica) {
  sender_.send("b", Flow::rows, std::string(100'000, 'x'));
  EXPECT_EQ(sender_.room("b", Flow::pull), 0U);
  EXPECT_EQ(sender_.room("b", Flow::replica), budget / 2);
}

TEST_F(FlowControlLink, ASilentPeerIsStalledAndAnOlderOneIsNotLimited) {
  sender_.send("b", Flow::rows, std::string(100'000, 'x'));
  EXPECT_FALSE(sender_.is_stalled("b"));
  sender_.set_time(now_ + FlowControl::stall_time);
  EXPECT_TRUE(sender_.is_stalled("b"));
  link_.clear();
  sender_.peer_up("b", false);
  sender_.send("b", Flow::rows, std::string(100'000, 'x'));
  EXPECT_EQ(link_, std::vector{std::string(100'000, 'x')});
}

TEST_F(FlowControlLink, PiecesOfABrokenLinkAreDropped) {
  EXPECT_FALSE(receiver_.assemble("a", {true, false, "old"}));
  receiver_.peer_down("a");
  EXPECT_FALSE(receiver_.assemble("a", {false, true, "rest"}));
}

TEST(FlowControlWire, HasTheseBytes) {
  using namespace std::string_literals;
  EXPECT_EQ(wire::encode(wire::CreditRequest{5}), "\x1c\0\0\0\0\0\0\0\5"s);
  EXPECT_EQ(wire::encode(wire::Credit{5}), "\x1d\0\0\0\0\0\0\0\5"s);
  EXPECT_EQ(wire::encode(wire::Piece{false, true, "xy"}), "\x1e\2xy"s);
}

class DeferredRowsTest : public ::testing::Test {
 protected:
  DeferredRowsTest() { EXPECT_EQ(world_.join("b", "a"), "ok"); }

  TestCluster world_;
  TestNode& a_ = world_.add("a");
  TestNode& b_ = world_.add("b");
  Replicator& log_ = a_.machine->replicator();
  const std::string large_ = std::string(900'000, 'x');
};

TEST_F(DeferredRowsTest, ARouteIsAcknowledgedBeforeALargeRowHasArrived) {
  a_.write("large", large_);
  const std::uint64_t row = log_.last();
  a_.write("larger", large_ + "y");
  a_.write("small", "1");
  a_.subscribe("t");
  bool overtaken = false;
  bool congested = false;
  world_.on_turn = [&] {
    const bool has_row = b_.rows->holds("large");
    overtaken = overtaken || (log_.acknowledged_by_all() == log_.last() && !has_row);
    congested = congested || log_.is_congested();
    EXPECT_TRUE(has_row || log_.copy_of(row) != Replicator::Copy::made);
    EXPECT_TRUE(has_row || !b_.rows->holds("small")) << "rows keep their order";
  };
  world_.settle(Duration(100));
  EXPECT_TRUE(overtaken);
  EXPECT_TRUE(congested);
  EXPECT_FALSE(log_.is_congested());
  EXPECT_EQ(log_.copy_of(log_.last() - 1), Replicator::Copy::made);
  EXPECT_EQ(b_.shared(), a_.shared());
}

TEST_F(DeferredRowsTest, APeersRouteIsAcknowledgedBehindTheRowsWrittenWithoutIt) {
  a_.write("large", large_);
  b_.subscribe("large");
  const Replicator& theirs = b_.machine->replicator();
  world_.on_turn = [&] {
    EXPECT_TRUE(theirs.acknowledged_by_all() < theirs.last() || b_.rows->holds("large"));
  };
  world_.settle(Duration(100));
  EXPECT_EQ(theirs.acknowledged_by_all(), theirs.last());
}

TEST_F(DeferredRowsTest, RowsThatWereLostWithTheLinkArePulledAndDoNotCountAsCopied) {
  a_.write("large", large_);
  const std::uint64_t row = log_.last();
  world_.on_turn = [&] {
    if (log_.acknowledged_by_all() == row) world_.cut("a", "b");
  };
  world_.settle(Duration(100));
  world_.on_turn = nullptr;
  ASSERT_FALSE(b_.rows->holds("large"));
  EXPECT_FALSE(a_.machine->is_seen_by_peer(a_.machine->last_shared_time()));
  a_.write("later", "1");
  world_.reconnect_link("a", "b");
  world_.settle(std::chrono::seconds(30));
  EXPECT_EQ(log_.copy_of(row), Replicator::Copy::skipped);
  EXPECT_TRUE(a_.machine->is_seen_by_peer(a_.machine->last_shared_time()));
  EXPECT_EQ(b_.rows->rows.at("large").second, large_);
  EXPECT_EQ(b_.shared(), a_.shared());
}

TEST_F(DeferredRowsTest, BatchedRowsWaitUntilAnotherEntryIsUrgent) {
  for (const char* key : {"one", "two"}) {
    a_.write(key, "1");
    log_.batch_last();
    world_.settle(Duration(100));
  }
  EXPECT_EQ(b_.shared(), "");
  a_.subscribe("t");
  world_.settle(Duration(100));
  EXPECT_EQ(b_.shared(), "one=1 two=1 ");
}

}  // namespace
}  // namespace meshmq::cluster
