#include "node/wills/reconnections.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

/// Slot 0 is this node, 1 a reachable peer, and 2 the one that is lost.
class ReconnectionsTest : public ::testing::Test {
 protected:
  ReconnectionsTest() { reconnections.peer_up(Slot(1)); }
  void lose() { reconnections.peer_lost(Slot(2), "lost", broker::process_tag("lost", 1)); }
  void connect(std::uint32_t slot, std::string_view id, WallMillis detached_at = 0) {
    cluster::RowOwner owner{};
    owner.slot = Slot(slot);
    rows.apply(owner, true, id, encode_will({mqtt::Message::make({.topic = "t"}), 0, detached_at}));
    reconnections.row_set(Slot(slot), id);
  }
  bool replaced(std::string_view id, std::uint64_t incarnation = 1) {
    if (reconnections.tick([this](const std::string&) { return absent; }, now))
      running.reconnected = reconnections.lists();
    return running.refute(*mqtt::Message::make({.topic = "t",
                                                .publisher = id,
                                                .id = broker::process_tag("lost", incarnation) + 5,
                                                .will = mqtt::WillKind::observed}));
  }

  WillRows rows;
  Reconnections reconnections{rows, 7, std::chrono::seconds(60)};
  broker::RunningProcesses running;
  TimePoint now{};
  bool absent = true;
};

TEST_F(ReconnectionsTest, ReplaceTheWillsOfTheLostProcessWhileTheyAreOpen) {
  lose();
  connect(0, "a");
  connect(1, "b");
  EXPECT_TRUE(replaced("a"));
  EXPECT_FALSE(replaced("a", 2));
  EXPECT_FALSE(replaced("c"));
  connect(0, "a", 1);
  EXPECT_FALSE(replaced("a"));
  EXPECT_TRUE(replaced("b"));
}

TEST_F(ReconnectionsTest, IncludeThoseFromBeforeTheLossWasDetected) {
  connect(2, "a");
  connect(2, "b");
  connect(0, "a");
  lose();
  EXPECT_TRUE(replaced("a"));
  EXPECT_FALSE(replaced("b"));
}

TEST_F(ReconnectionsTest, LeaveTakeoversAfterThePartitionAlone) {
  lose();
  connect(0, "a");
  connect(0, "b");
  absent = false;
  EXPECT_TRUE(replaced("a"));
  connect(2, "a");
  connect(0, "c");
  EXPECT_FALSE(replaced("a"));
  EXPECT_FALSE(replaced("c"));
  now += std::chrono::seconds(60);
  EXPECT_FALSE(replaced("b"));
  EXPECT_TRUE(reconnections.empty());
}

}  // namespace
}  // namespace meshmq::node
