// Whom a voter supports.

#include "cluster/members/voter.hpp"

#include <gtest/gtest.h>

namespace meshmq::cluster {
namespace {

TEST(VoterPreference, ANodeThatRejoinsGetsNoVoteUntilItReachesTheActiveOnes) {
  const Duration hold(4500);
  const TimePoint now(Duration(10'000));
  Voter voter(hold);
  EXPECT_TRUE(voter.vote("c", {.round = 1, .hold = hold, .active = true}, now).granted);
  EXPECT_FALSE(voter.vote("b", {.round = 1, .hold = hold, .unlinked = {"c"}}, now).granted);
  EXPECT_TRUE(voter.vote("b", {.round = 2, .hold = hold}, now).granted);
}

}  // namespace
}  // namespace meshmq::cluster
