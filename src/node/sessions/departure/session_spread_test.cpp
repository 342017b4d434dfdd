#include "node/sessions/departure/session_spread.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

TEST(SharesOfExcess, OneNodeFillsTheOthersUpToTheMean) {
  EXPECT_EQ(shares_of_excess(300, {{"a", 0}, {"b", 0}}, 10), (SessionCounts{{"a", 100}, {"b", 100}}));
  EXPECT_EQ(shares_of_excess(220, {{"a", 80}, {"b", 0}}, 10), (SessionCounts{{"a", 20}, {"b", 100}}));
}

TEST(SharesOfExcess, TwoNodesDoNotOverfillAThird) {
  EXPECT_EQ(shares_of_excess(150, {{"a", 150}, {"b", 0}}, 10), (SessionCounts{{"b", 50}}));
}

TEST(SharesOfExcess, NothingMovesWithinTheToleranceOrWithoutGain) {
  EXPECT_TRUE(shares_of_excess(110, {{"a", 90}}, 10).empty());
  EXPECT_TRUE(shares_of_excess(1, {{"a", 0}}, 0).empty());
  EXPECT_TRUE(shares_of_excess(100, {}, 0).empty());
}

}  // namespace
}  // namespace meshmq::node
