#include <gtest/gtest.h>

#include "cluster/cluster_harness.hpp"

namespace meshmq::cluster {
namespace {

TEST(Rejoin, AJoinOutlastsTheLinkThatForceLeaveIsClosing) {
  TestCluster world;
  world.add("a");
  world.add("b");
  ASSERT_EQ(world.join("b", "a"), "ok");
  world["a"].machine->force_leave(OperationId(3), "b", world.now);
  EXPECT_EQ(world.join("a", "b"), "ok");
  EXPECT_EQ(world["a"].running(), "a,b");
}

}  // namespace
}  // namespace meshmq::cluster
