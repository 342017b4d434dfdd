// Deleted rows of shared tables: nobody brings them back.

#include <gtest/gtest.h>

#include <string>

#include "cluster/cluster_harness.hpp"

namespace meshmq::cluster {
namespace {

class DeletedRows : public ::testing::Test {
 protected:
  void SetUp() override {
    for (const char* node : {"a", "b", "c"}) world.add(node);
    ASSERT_EQ(world.join("b", "a"), "ok");
    ASSERT_EQ(world.join("c", "a"), "ok");
  }
  void meet() { world.settle(std::chrono::seconds(45)); }
  /// What each node has; marks are swept first.
  std::string everywhere() {
    std::string all;
    for (const char* node : {"a", "b", "c"}) {
      if (!world[node].machine) continue;
      world[node].sweep();
      all += std::string(node) + ": " + world[node].shared();
    }
    return all;
  }
  TestCluster world;
};

TEST_F(DeletedRows, NeedNoMarkOnceAllMembersKnow) {
  world["a"].write("user", "fired");
  meet();
  world["b"].write("user", "");
  EXPECT_EQ(world["b"].sweep(), 1U);
  meet();
  for (const char* node : {"a", "b", "c"}) EXPECT_EQ(world[node].sweep(), 0U) << node;
}

TEST_F(DeletedRows, AreRememberedForWhoIsAway) {
  world["a"].write("user", "fired");
  meet();
  const auto disk = world["c"].disk();
  world["c"].crash();
  world["b"].write("user", "");
  world.now.wall += 1000LL * 3600 * 24 * 30;
  meet();
  EXPECT_EQ(world["a"].sweep(), 1U);
  world["c"].start();
  world["c"].restore(disk);
  meet();
  meet();
  EXPECT_EQ(everywhere(), "a: b: c: ");
}

TEST_F(DeletedRows, DoNotComeBackWithAnOldDisk) {
  world["c"].write("user", "fired");
  world["a"].write("staff", "1");
  meet();
  const auto back_up = world["c"].disk();
  world["b"].write("user", "");
  world["c"].write("later", "1");
  meet();
  ASSERT_EQ(everywhere(), "a: later=1 staff=1 b: later=1 staff=1 c: later=1 staff=1 ") << "no marks are left";
  world["c"].crash();
  world["c"].start();
  world["c"].restore(back_up);
  world["c"].write("new", "1");
  meet();
  EXPECT_EQ(everywhere(), "a: later=1 new=1 staff=1 b: later=1 new=1 staff=1 c: later=1 new=1 staff=1 ");
}

TEST_F(DeletedRows, DoNotComeBackWhenAllNodesWereRestarted) {
  world["a"].write("user", "fired");
  meet();
  const auto back_up = world["c"].disk();
  world["b"].write("user", "");
  meet();
  ASSERT_EQ(everywhere(), "a: b: c: ");
  const auto a = world["a"].disk();
  const auto b = world["b"].disk();
  for (const char* node : {"a", "b", "c"}) world[node].crash();
  world["a"].start();
  world["a"].restore(a);
  world["b"].start();
  world["b"].restore(b);
  world["c"].start();
  world["c"].restore(back_up);
  meet();
  EXPECT_EQ(everywhere(), "a: b: c: ");
}

TEST_F(DeletedRows, DoNotComeBackWithANodeThatWasForcedOut) {
  world["a"].write("user", "fired");
  meet();
  world.cut("a", "c");
  world.cut("b", "c");
  world.settle();
  EXPECT_EQ(world.force_leave("a", "c"), "ok");
  world["a"].write("user", "");
  world["c"].write("own", "1");
  meet();
  ASSERT_EQ(world["a"].sweep(), 0U) << "who is gone needs no mark";
  world.reconnect_link("a", "c");
  world.reconnect_link("b", "c");
  meet();
  EXPECT_EQ(world.join("c", "a"), "ok");
  meet();
  EXPECT_EQ(everywhere(), "a: own=1 b: own=1 c: own=1 ");
}

TEST_F(DeletedRows, OfANodeThatJoinsDeleteNothing) {
  world["a"].write("user", "1");
  meet();
  EXPECT_EQ(world.leave("c"), "ok");
  world["c"].write("user", "");
  world["c"].sweep();
  ASSERT_EQ(world["c"].shared(), "");
  EXPECT_EQ(world.join("c", "b"), "ok");
  meet();
  EXPECT_EQ(everywhere(), "a: user=1 b: user=1 c: user=1 ");
}

TEST_F(DeletedRows, AndWrittenOnesOfASplitMeetAtTheLater) {
  for (const char* key : {"x", "y"}) world["a"].write(key, "old");
  meet();
  world.cut("a", "c");
  world.cut("b", "c");
  world.settle();
  world["a"].write("x", "");
  world["c"].write("y", "");
  world.settle();
  world["c"].write("x", "newer");
  world["b"].write("y", "newer");
  world.reconnect_link("a", "c");
  world.reconnect_link("b", "c");
  meet();
  EXPECT_EQ(everywhere(), "a: x=newer y=newer b: x=newer y=newer c: x=newer y=newer ");
}

TEST_F(DeletedRows, AreNotThoseOfANodeThatLostItsDisk) {
  world["a"].write("x", "1");
  world["b"].write("y", "1");
  meet();
  world["b"].crash();
  world["b"].start();
  world["b"].write("z", "1");
  meet();
  EXPECT_EQ(everywhere(), "a: x=1 y=1 z=1 b: x=1 y=1 z=1 c: x=1 y=1 z=1 ");
}

TEST_F(DeletedRows, StayDeletedWhateverTheClocksSay) {
  world["a"].write("user", "fired");
  meet();
  world["c"].clock_ahead = -7'200'000;
  const auto disk = world["c"].disk();
  world["c"].crash();
  world["b"].write("user", "");
  world["c"].start();
  world["c"].restore(disk);
  world["c"].write("new", "1");
  meet();
  EXPECT_TRUE(world["a"].machine->clocks().is_apart_from("c"));
  EXPECT_EQ(world["a"].machine->clocks().ahead_of("c"), 7'200'000);
  EXPECT_EQ(everywhere(), "a: new=1 b: new=1 c: new=1 ");
}

}  // namespace
}  // namespace meshmq::cluster
