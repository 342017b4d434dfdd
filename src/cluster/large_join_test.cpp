#include <gtest/gtest.h>

#include "cluster/cluster_harness.hpp"

namespace meshmq::cluster {
namespace {

class LargeJoin : public ::testing::Test {
 protected:
  static constexpr std::size_t count = 3 * Budget::scan_slice;

  void add_routes() {
    for (std::size_t n = 0; n < count; ++n) a.subscribe("old/" + std::to_string(n));
  }
  void add_rows() {
    for (std::size_t n = 0; n < count; ++n) a.write("old/" + std::to_string(n), "1");
  }
  /// Changes rows on both sides of any scan, in each of the next turns.
  void keep_changing(int turns) {
    world.on_turn = [this, turns]() mutable {
      if (turns-- <= 0) return;
      for (int i = 0; i < 3; ++i) {
        const std::string name = std::to_string(++changes * 7919 % count);
        a.unsubscribe("old/" + name);
        a.subscribe("new/" + name);
        a.write("old/" + name, "2");
      }
      a.share("$share/g/t", {0, changes});
    };
  }

  TestCluster world;
  TestNode& a = world.add("a");
  TestNode& b = world.add("b");
  std::uint32_t changes = 0;
};

TEST_F(LargeJoin, ChangesDuringTheSnapshotArriveWithoutARepair) {
  add_routes();
  b.machine->join(OperationId(1), "a", world.now);
  keep_changing(30);
  const auto change = world.on_turn;
  int turns_of_scanning = 0;
  world.on_turn = [&] {
    change();
    if (a.up.contains("b") && b.routes->size() == 0) ++turns_of_scanning;
  };
  world.settle(Duration(1000));
  EXPECT_GE(turns_of_scanning, 3);
  EXPECT_EQ(b.results[1], "ok");
  EXPECT_TRUE(b.table() == a.table());
  EXPECT_EQ(b.shared(), a.shared());
  EXPECT_TRUE(b.machine->replicator().sums_of("a") == a.machine->replicator().own_sums());
}

TEST_F(LargeJoin, ARepeatedRequestDoesNotRestartTheSnapshot) {
  add_routes();
  b.machine->join(OperationId(1), "a", world.now);
  keep_changing(30);
  const auto change = world.on_turn;
  bool repeated = false;
  world.on_turn = [&] {
    change();
    EXPECT_FALSE(b.machine->replicator().has_stale_rows("a")) << "a second snapshot has begun";
    if (b.routes->size() == 0 || std::exchange(repeated, true)) return;
    // The busy node has sent this before it read the first part.
    a.machine->link_frame("b", wire::encode(wire::SyncRequest{}), world.now);
  };
  world.settle(Duration(1000));
  EXPECT_TRUE(repeated);
  EXPECT_TRUE(b.table() == a.table());
}

TEST_F(LargeJoin, SharedRowsComeInSlicesAndWaitForASlowPeer) {
  add_rows();
  a.congested = true;
  b.machine->join(OperationId(1), "a", world.now);
  world.settle(Duration(1000));
  EXPECT_GT(b.rows->rows.size(), 0U);
  EXPECT_LE(b.rows->rows.size(), 2000U);
  EXPECT_EQ(b.results[1], "");
  a.congested = false;
  keep_changing(10);
  world.settle(Duration(1000));
  EXPECT_EQ(b.results[1], "ok");
  EXPECT_TRUE(b.shared() == a.shared());
}

TEST_F(LargeJoin, StaleRowsGoInSlicesWhileSomeComeBack) {
  add_routes();
  ASSERT_EQ(world.join("b", "a"), "ok");
  a.crash();
  a.start();
  a.subscribe("old/0");
  a.share("$share/g/t", {1, 1});
  a.machine->replicator().set_client(7, {{5, 6}, 4});
  const Replicator& replica = b.machine->replicator();
  std::optional<bool> sums_agreed;
  world.on_turn = [&] {
    if (replica.has_stale_rows("a") && b.routes->size() < count) {
      EXPECT_FALSE(replica.in_sync_with("a"));
      a.subscribe("old/" + std::to_string(++changes));
    } else if (changes != 0 && !sums_agreed &&
               replica.position_of("a").seq == a.machine->replicator().last()) {
      sums_agreed = replica.sums_of("a") == a.machine->replicator().own_sums();
    }
  };
  world.settle();
  EXPECT_GE(changes, 10U);
  EXPECT_EQ(sums_agreed, true);
  EXPECT_EQ(b.table(), a.table());
}

TEST_F(LargeJoin, TheRoutesOfAFormerMemberGoInSlicesEvenIfItReturns) {
  for (const bool returns : {false, true}) {
    add_routes();
    ASSERT_EQ(world.join("b", "a"), "ok");
    std::size_t before = count;
    bool rejoins = returns;
    world.on_turn = [&] {
      EXPECT_LT(std::exchange(before, b.routes->size()), b.routes->size() + count / 4);
      if (before == count || !std::exchange(rejoins, false)) return;
      for (std::size_t n = 1; n < count; ++n) a.unsubscribe("old/" + std::to_string(n));
      b.machine->join(OperationId(90), "a", world.now);
    };
    world.force_leave("a", "b");
    world.on_turn = nullptr;
    EXPECT_EQ(b.routes->size(), returns ? 1U : 0U);
  }
}

TEST(ManyGroups, OfOneFilterAreFoundAfterOthersHaveGone) {
  RouteTable table;
  const auto name = [](std::uint32_t n) { return "$share/g" + std::to_string(n) + "/t"; };
  for (std::uint32_t n = 1; n <= 50; ++n) table.set_group(name(n), {Slot(0), {0, n}});
  for (std::uint32_t n = 3; n <= 50; n += 3) table.set_group(name(n), {Slot(0), {}});
  for (std::uint32_t n = 1; n <= 50; ++n)
    EXPECT_EQ(table.group_weight(name(n), Slot(0)).total, n % 3 == 0 ? 0 : n);
}

TEST_F(LargeJoin, VerifyCountsInSlicesAndTellsChangesFromDamage) {
  add_routes();
  add_rows();
  ASSERT_EQ(world.join("b", "a"), "ok");
  keep_changing(9);
  a.machine->verify(OperationId(2), world.now);
  world.settle(Duration(4000));
  EXPECT_EQ(a.report.nodes.size(), 2U);
  EXPECT_EQ(a.report.differences, std::vector<std::string>());
  EXPECT_EQ(a.report.rows, count + 1);
  EXPECT_EQ(a.report.shared_rows, count);

  ASSERT_TRUE(b.routes->remove("old/0", b.slots.at("a")));
  b.machine->verify(OperationId(3), world.now);
  EXPECT_TRUE(b.machine->end_of_turn(world.now));
  world.settle(Duration(4000));
  EXPECT_EQ(b.report.differences.size(), 1U);
  EXPECT_TRUE(b.table() == a.table());
}

}  // namespace
}  // namespace meshmq::cluster
