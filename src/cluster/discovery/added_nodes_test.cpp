// Static discovery on a node whose seeds do not list it in turn.

#include <gtest/gtest.h>

#include <optional>

#include "cluster/discovery/discovery.hpp"

namespace meshmq::cluster {
namespace {

/// This node is b, and its seeds are a, b and c. It has formed a cluster with c before it meets a.
class AddedNode : public ::testing::Test, protected DiscoveryPorts {
 protected:
  void ask_provider() override {}
  void settled() override {}
  void withdraw() override {}
  void probe(const std::string&) override {}
  void join(const std::string& node) override { target = node; }
  void stay_out() override {}
  bool is_paused() const override { return paused; }

  void SetUp() override {
    start();
    membership.join("c", {1, "b"});
  }
  void start(bool fixed = true) {
    discovery.emplace(DiscoverySettings{.provider = "static"}, membership, ports(), Logger(), 1);
    answer.fixed = fixed;
    discovery->tick(now);
  }
  /// Returns the node that is joined within this time; empty if none is.
  std::string keep_meeting(const std::string& node, const Meeting& meeting, int seconds) {
    target.clear();
    for (; seconds > 0 && target.empty(); --seconds) {
      now.mono += std::chrono::seconds(1);
      now.wall += 1000;
      discovery->answer(answer, now);
      discovery->met(node, meeting, now);
      discovery->tick(now);
    }
    return target;
  }
  DiscoveryPorts& ports() { return *this; }

  Now now{TimePoint(std::chrono::hours(1)), 1'000'000};
  Membership membership{"b", ClusterId(50)};
  Discovered answer{.nodes = {"a", "b", "c"}};
  std::optional<Discovery> discovery;
  std::string target;
  bool paused = false;
  const Meeting original{.cluster = ClusterId(90), .members = 1, .seeds = {"a"}};
  const Meeting without_seeds{.cluster = ClusterId(90), .members = 1};
};

TEST_F(AddedNode, JoinsTheSmallerOriginalAndYieldsToIt) {
  EXPECT_EQ(keep_meeting("a", original, 1), "a");
  EXPECT_EQ(discovery->precedence(), JoinPrecedence::cluster);
  discovery->joined({}, now);
  EXPECT_EQ(discovery->precedence(), JoinPrecedence::by_size);
}

TEST_F(AddedNode, DoesNotReturnToTheLargerClusterThatItHasLeft) {
  ASSERT_EQ(keep_meeting("a", original, 1), "a");
  membership.adopt(original.cluster, {{"a", {MemberStatus::member}}, {"b", {MemberStatus::member}}});
  discovery->joined({}, now);
  const Meeting former{.cluster = ClusterId(50), .members = 5, .seeds = answer.nodes};
  EXPECT_EQ(keep_meeting("c", former, 60), "");
  membership.remove("a", {2, "b"});
  EXPECT_EQ(keep_meeting("c", former, 10), "c");
}

TEST_F(AddedNode, WaitsForASeedThatListsAnyMember) {
  EXPECT_EQ(keep_meeting("a", {.cluster = ClusterId(90), .members = 1, .seeds = {"a", "c"}}, 60), "");
}

TEST_F(AddedNode, FollowsNoNodeThatAnOperatorHasSeparatedFromIt) {
  Meeting meeting = original;
  meeting.open = false;
  EXPECT_EQ(keep_meeting("a", meeting, 60), "");
  meeting = original;
  meeting.removed_me = true;
  EXPECT_EQ(keep_meeting("a", meeting, 60), "");
  membership.join("d", {1, "b"});
  membership.join("a", {1, "b"});
  membership.remove("a", {2, "b"});
  EXPECT_EQ(keep_meeting("a", {.cluster = ClusterId(90), .members = 2, .seeds = {"a"}}, 60), "");
  EXPECT_EQ(discovery->alarm(now), "");
}

TEST_F(AddedNode, FollowsNoNodeOfAListThatAllNodesShare) {
  start(false);
  EXPECT_EQ(keep_meeting("a", original, 60), "");
}

TEST_F(AddedNode, SaysWhyItIsSeparateWhileTheOriginalRefusesIt) {
  ASSERT_EQ(keep_meeting("a", original, 1), "a");
  discovery->joined(fail(Errc::refused, "it is paused"), now);
  EXPECT_EQ(discovery->separation(),
            "it is not in the cluster of its seeds, and could not join a: it is paused");
  EXPECT_EQ(discovery->alarm(now), discovery->separation());
  EXPECT_EQ(keep_meeting("a", {.error = LinkError::unreachable}, 5), "");
  EXPECT_EQ(discovery->separation(), "");
  EXPECT_TRUE(discovery->has_searched());
}

TEST_F(AddedNode, JoinsASeedOfAnEarlierVersionThatDoesNotCome) {
  EXPECT_EQ(keep_meeting("a", without_seeds, 8), "");
  EXPECT_EQ(keep_meeting("a", without_seeds, 1), "a");
  EXPECT_EQ(discovery->precedence(), JoinPrecedence::cluster);
}

TEST_F(AddedNode, DoesNotLeaveForASeedThatItsOwnPauseKeepsOut) {
  paused = true;
  EXPECT_EQ(keep_meeting("a", without_seeds, 60), "");
}

TEST_F(AddedNode, AfterARestartOnlyReportsASeedThatAnnouncesNoList) {
  start();
  EXPECT_EQ(keep_meeting("a", without_seeds, 20), "");
  EXPECT_EQ(discovery->alarm(now), "");
  EXPECT_EQ(keep_meeting("a", without_seeds, 20), "");
  EXPECT_TRUE(discovery->alarm(now).starts_with("the discovered node a stays in another cluster"));
  EXPECT_EQ(keep_meeting("a", original, 1), "a");
}

TEST_F(AddedNode, LeavesTheClusterOfAReusedDataDirectory) {
  answer.nodes = {"a", "b"};
  start();
  EXPECT_EQ(keep_meeting("a", without_seeds, 10), "a");
}

TEST_F(AddedNode, YieldsNothingToAClusterThatHasFormedSinceItsStart) {
  Meeting larger{.cluster = ClusterId(90), .members = 3, .formed_at = now.wall - 1, .seeds = answer.nodes};
  ASSERT_EQ(keep_meeting("a", larger, 1), "a");
  EXPECT_EQ(discovery->precedence(), JoinPrecedence::by_size);
  discovery->joined(fail(Errc::refused, "it is busy"), now);
  EXPECT_EQ(discovery->separation(), "");
  larger.formed_at = now.wall;
  ASSERT_EQ(keep_meeting("a", larger, 3), "a");
  EXPECT_EQ(discovery->precedence(), JoinPrecedence::later);
}

}  // namespace
}  // namespace meshmq::cluster
