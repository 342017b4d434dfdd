// cluster.partition_handling = pause_minority: which nodes hold a lease.

#include "cluster/members/quorum.hpp"

#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "cluster/cluster_harness.hpp"

namespace meshmq::cluster {
namespace {

using namespace std::chrono_literals;

/// Nodes are named by letters, and a string is a set of nodes.
class QuorumTest : public ::testing::Test {
 protected:
  TestNode& node(char name) { return nodes[std::string(1, name)]; }
  Quorum& quorum(char name) { return node(name).machine->quorum(); }

  void form(std::string_view names, std::string_view without_setting = {}) {
    for (const char name : names) {
      TestNode& added = nodes.add(std::string(1, name));
      added.pause_minority = without_setting.find(name) == std::string_view::npos;
      added.autoclean = autoclean;
      added.autoheal = autoheal;
      added.start();
      all += name;
      if (name != 'a') nodes.join(added.name, "a");
    }
    ASSERT_EQ(settled(), all);
  }
  void cut(std::string_view left, std::string_view right) {
    for (const char one : left) {
      for (const char other : right) nodes.cut({one}, {other});
    }
  }
  void heal() {
    for (const char one : all) {
      for (const char other : all) nodes.reconnect_link({one}, {other});
    }
  }
  void stop(std::string_view names) {
    for (const char name : names) node(name).machine->shut_down();
    nodes.settle(500ms);
    for (const char name : names) node(name).crash();
  }
  void start(std::string_view names) {
    for (const char name : names) node(name).start();
  }
  std::string settled() {
    std::string names;
    for (const char name : all) {
      if (node(name).machine && quorum(name).settled()) names += name;
    }
    return names;
  }
  /// At no time may a node go on without one that is still active.
  std::string settled_after(Duration time = 15s) {
    for (; time > 0s; time -= 100ms) {
      nodes.settle(100ms);
      for (const char one : settled()) {
        for (const char other : all) {
          if (!node(other).machine || !quorum(other).active() || !quorum(one).enabled()) continue;
          EXPECT_TRUE(node(one).machine->running({other})) << one << " goes on without " << other;
        }
      }
    }
    return settled();
  }

  TestCluster nodes;
  std::string all;
  Duration autoclean{0};
  bool autoheal = true;
};

TEST_F(QuorumTest, AnIsolatedNodePausesAndResumes) {
  form("abcdefg");
  cut("e", "abcdfg");
  EXPECT_EQ(settled_after(6s), "abcdfg");
  EXPECT_EQ(quorum('e').explain(), "it reaches 1 of 7 voting members, and has no link to a, b, c, d, f, g");
  heal();
  EXPECT_EQ(settled_after(), all);
}

TEST_F(QuorumTest, BothHalvesOfAnEvenSplitPause) {
  form("abcd");
  cut("ab", "cd");
  EXPECT_EQ(settled_after(), "");
  heal();
  EXPECT_EQ(settled_after(), all);
}

TEST_F(QuorumTest, ABriefLossOfAllLinksPausesNobody) {
  form("abc");
  cut("a", "bc");
  cut("b", "c");
  settled_after(600ms);
  heal();
  EXPECT_EQ(settled_after(), all);
  for (const char name : all) EXPECT_EQ(quorum(name).pauses(), 0U);
}

TEST_F(QuorumTest, AQuickRestartPausesNobodyElse) {
  form("abcde");
  node('d').crash();
  start("d");
  EXPECT_EQ(settled_after(), all);
  for (const char name : all) EXPECT_EQ(quorum(name).pauses(), 0U);
}

TEST_F(QuorumTest, OneEndOfABrokenLinkPausesOnce) {
  form("abc");
  cut("a", "b");
  EXPECT_EQ(settled_after(40s), "ac");
  EXPECT_EQ(quorum('a').pauses() + quorum('b').pauses() + quorum('c').pauses(), 1U);
}

TEST_F(QuorumTest, OfTwoSitesWithoutALinkTheSmallerPauses) {
  form("abcdefg");
  cut("ab", "cde");
  EXPECT_EQ(settled_after(), "cdefg");
}

TEST_F(QuorumTest, ARestartDoesNotEndAPause) {
  form("abc");
  cut("a", "bc");
  settled_after();
  stop("a");
  start("a");
  EXPECT_EQ(settled_after(), "bc");
  heal();
  EXPECT_EQ(settled_after(), all);
}

TEST_F(QuorumTest, StoppedNodesDoNotCountAndCannotOutvoteTheLastOne) {
  form("abc");
  stop("a");
  stop("b");
  EXPECT_EQ(settled_after(), "c");
  cut("ab", "c");
  start("ab");
  EXPECT_EQ(settled_after(), "c");
  heal();
  EXPECT_EQ(settled_after(), all);
  EXPECT_EQ(quorum('c').pauses(), 0U);
}

TEST_F(QuorumTest, AllNodesStopAtOnceAndStartAgain) {
  form("abc");
  stop("abc");
  start("abc");
  EXPECT_EQ(settled_after(), all);
}

TEST_F(QuorumTest, AStoppedNodeRestoresTheMajorityAfterACrash) {
  form("abc");
  stop("c");
  node('a').crash();
  EXPECT_EQ(settled_after(), "");
  start("c");
  EXPECT_EQ(settled_after(), "bc");
}

TEST_F(QuorumTest, AutocleanedNodesFormNoSecondMajority) {
  autoclean = 10s;
  form("abcde");
  cut("ab", "cde");
  EXPECT_EQ(settled_after(), "cde");
  EXPECT_EQ(node('a').members(), "a,b,c,d,e");
  EXPECT_EQ(node('c').members(), "c,d,e");
  heal();
  cut("abe", "cd");
  EXPECT_EQ(settled_after(), "cd");
  heal();
  EXPECT_EQ(settled_after(), all);
}

TEST_F(QuorumTest, AMinorityAcceptsNoNewMemberButCanBeRecovered) {
  form("ab");
  node('b').crash();
  EXPECT_EQ(settled_after(), "");
  nodes.add("x");
  EXPECT_EQ(nodes.join("x", "a"), "'a' refused: it is paused (cluster.partition_handling)");
  quorum('a').recover(nodes.now);
  EXPECT_EQ(settled_after(1s), "a");
}

TEST_F(QuorumTest, NodesWithoutTheSettingCountWhileTheyAreLinked) {
  form("abc", "bc");
  EXPECT_EQ(quorum('a').nonparticipants().size(), 2U);
  stop("a");
  start("a");
  EXPECT_EQ(settled_after(), all);
  cut("a", "bc");
  EXPECT_EQ(settled_after(), "bc");
  heal();
  EXPECT_EQ(settled_after(), all);
}

TEST_F(QuorumTest, WithoutAutohealAPauseLastsUntilTheCommand) {
  autoheal = false;
  form("abc");
  cut("a", "bc");
  settled_after();
  heal();
  EXPECT_EQ(settled_after(), "bc");
  EXPECT_EQ(node('a').machine->heal(nodes.now).size(), 2U);
  EXPECT_EQ(settled_after(), all);
}

TEST_F(QuorumTest, MostNodesStopTogether) {
  form("abcde");
  for (const char name : {'c', 'd', 'e'}) node(name).machine->announce_end();
  settled_after(200ms);
  stop("cde");
  EXPECT_EQ(settled_after(), "ab");
}

TEST_F(QuorumTest, OnlyTheMajorityRemovesAVoterEvenBeforeTheLeaseEnds) {
  form("abc");
  cut("c", "ab");
  for (const char* other : {"a", "b"}) node('c').machine->force_leave(OperationId(9), other, nodes.now);
  EXPECT_EQ(settled_after(), "ab");
  EXPECT_NE(nodes.force_leave("c", "a").find("cluster recover"), std::string::npos);
  nodes.force_leave("a", "c");
  EXPECT_EQ(node('a').members(), "a,b");
}

TEST_F(QuorumTest, AReplacedNodeLosesItsVote) {
  autoclean = 5min;
  form("abc");
  node('a').crash();
  settled_after(20s);
  EXPECT_EQ(node('b').members(), "a,b,c");
  nodes.add("d").pause_minority = true;
  start("d");
  all += 'd';
  nodes.join("d", "c");
  settled_after(5s);
  node('b').crash();
  EXPECT_EQ(settled_after(), "cd");
}

TEST_F(QuorumTest, AFlappingNodeWaitsUnlessItIsNeeded) {
  form("abc");
  const auto flap = [this] {
    cut("c", "ab");
    settled_after(6s);
    heal();
    return settled_after(7s);
  };
  EXPECT_EQ(flap(), "abc");
  EXPECT_EQ(flap(), "ab");
  EXPECT_EQ(settled_after(), "abc");
  EXPECT_EQ(flap(), "ab");
  node('a').crash();
  EXPECT_EQ(settled_after(7s), "bc");
}

TEST_F(QuorumTest, ABrokenLinkIsToldFromACrash) {
  form("abcde");
  cut("a", "b");
  node('c').crash();
  const Quorum::Round round = quorum('a').begin_round();
  settled_after(2s);
  EXPECT_TRUE(quorum('a').is_behind_broken_link("b", round));
  EXPECT_FALSE(quorum('a').is_behind_broken_link("c", round));
  EXPECT_FALSE(quorum('a').is_behind_broken_link("d", round));
}

TEST_F(QuorumTest, RandomCutsAndRestartsNeverLeaveTwoSidesActive) {
  autoclean = 8s;
  form("abcde");
  Random random(1);
  for (int step = 0; step < 100 && !HasFailure(); ++step) {
    const std::string one(1, all[random.below(5)]);
    const std::string other(1, all[random.below(5)]);
    if (!node(one[0]).machine) {
      start(one);
    } else if (one == other) {
      random.percent(50) ? stop(one) : node(one[0]).crash();
    } else {
      random.percent(20) ? heal() : cut(one, other);
    }
    settled_after(Duration(random.below(6000)));
  }
  heal();
  for (const char name : all) {
    if (!node(name).machine) node(name).start();
  }
  EXPECT_EQ(settled_after(), all);
}

}  // namespace
}  // namespace meshmq::cluster
