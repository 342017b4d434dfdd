// The vote of a node that starts with its data under a new name.

#include <gtest/gtest.h>

#include "cluster/cluster_harness.hpp"
#include "cluster/members/quorum.hpp"

namespace meshmq::cluster {
namespace {

class RenamedNode : public ::testing::Test {
 protected:
  void SetUp() override {
    for (const std::string name : {"a", "b", "c"}) {
      TestNode& node = nodes.add(name);
      node.pause_minority = true;
      node.start();
      if (name != "a") nodes.join(name, "a");
    }
  }
  void start_renamed(const std::string& former, const std::string& name) {
    const Membership before = Membership::restore(nodes[former].image, former).value();
    Membership after(name, before.id());
    (void)after.merge(before.records());
    after.join(name, {1, name});
    after.set_renamed(former);
    TestNode& node = nodes.add(name);
    node.pause_minority = true;
    node.image = after.image();
    node.start();
  }
  std::set<std::string> voters(const std::string& node) {
    return voters_of(nodes[node].machine->membership().records());
  }

  TestCluster nodes;
};

TEST_F(RenamedNode, TwoOfThreeAreAMajorityAndOneIsNot) {
  for (const char* name : {"a", "b", "c"}) nodes[name].crash();
  start_renamed("a", "x");
  start_renamed("b", "y");
  nodes.settle();
  EXPECT_FALSE(nodes["x"].machine->quorum().active());
  nodes["x"].machine->probe("y", nodes.now);
  nodes.settle();
  EXPECT_EQ(voters("x"), (std::set<std::string>{"c", "x", "y"}));
  EXPECT_TRUE(nodes["x"].machine->quorum().settled());
  EXPECT_TRUE(nodes["y"].machine->quorum().settled());
}

TEST_F(RenamedNode, AnOriginalThatStillRunsKeepsItsVote) {
  start_renamed("a", "x");
  nodes.settle();
  EXPECT_TRUE(voters("b").contains("a"));
  EXPECT_TRUE(nodes["a"].machine->quorum().settled());
}

TEST(HelloSeeds, FollowAnEmptyRackAndAreDroppedIfTruncated) {
  const std::string bytes = wire::encode(wire::Hello{.seeds = {"a@h", "b@h"}});
  const auto whole = wire::decode(bytes);
  EXPECT_EQ(get<wire::Hello>(whole.value()).seeds, (std::vector<std::string>{"a@h", "b@h"}));
  const auto truncated = wire::decode(bytes.substr(0, bytes.size() - 1));
  EXPECT_TRUE(get<wire::Hello>(truncated.value()).seeds.empty());
}

}  // namespace
}  // namespace meshmq::cluster
