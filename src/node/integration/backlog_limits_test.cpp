#include "node/integration/backlog_limits.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

class BacklogLimitsTest : public ::testing::Test {
 protected:
  std::optional<std::string> report(std::uint64_t bytes) { return there.update({{"s", {bytes, 6400}}}); }
  bool is_full_with(std::uint64_t bytes) {
    (void)here.update({{"s", {bytes, 6400}}});
    return here.is_full("s");
  }

  BacklogLimits here;
  BacklogLimits there;
};

TEST_F(BacklogLimitsTest, ThePartsOfAllNodesCountUntilTheyFallBelowNineTenths) {
  here.receive("b", report(4000).value());
  EXPECT_FALSE(is_full_with(2399));
  EXPECT_TRUE(is_full_with(2400));
  EXPECT_TRUE(is_full_with(1760));
  EXPECT_FALSE(is_full_with(1759));
  here.receive("b", report(0).value());
  EXPECT_FALSE(is_full_with(6000));
}

TEST_F(BacklogLimitsTest, OnlyStepsAreReported) {
  EXPECT_FALSE(report(99));
  EXPECT_TRUE(report(100));
  EXPECT_FALSE(report(199));
  there.report_again();
  EXPECT_TRUE(report(199));
}

TEST_F(BacklogLimitsTest, ATruncatedFrameIsIgnoredAndALostNodeForgotten) {
  const std::string frame = report(6400).value();
  here.receive("b", frame);
  here.receive("b", frame.substr(0, frame.size() - 1));
  EXPECT_TRUE(is_full_with(0));
  here.forget("b");
  EXPECT_FALSE(is_full_with(0));
}

}  // namespace
}  // namespace meshmq::node
