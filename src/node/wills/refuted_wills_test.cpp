#include "node/wills/refuted_wills.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

class RefutedWillsTest : public ::testing::Test {
 protected:
  RefutedWillsTest() { wills.set_running({{broker::process_tag("a", 2)}}); }
  bool holds(std::uint64_t incarnation, mqtt::WillKind kind = mqtt::WillKind::presumed) {
    return wills.hold(
        {mqtt::Message::make({.topic = "t", .id = broker::process_tag("a", incarnation) + 7, .will = kind})},
        {});
  }

  RefutedWills wills{std::chrono::seconds(60)};
};

TEST_F(RefutedWillsTest, DropsOnlyThoseThatPresumeARunningProcessDead) {
  EXPECT_FALSE(holds(1));
  EXPECT_FALSE(holds(2, mqtt::WillKind::observed));
  EXPECT_TRUE(holds(2));
  wills.tick(TimePoint(std::chrono::seconds(130)));
  EXPECT_EQ(wills.dropped(), 1U);
  EXPECT_TRUE(wills.set_running({}).empty());
}

TEST_F(RefutedWillsTest, ReleasesAWillIfThisNodeNoticesTheFailureLater) {
  EXPECT_TRUE(holds(2));
  EXPECT_TRUE(wills.set_running({{broker::process_tag("a", 2), broker::process_tag("b", 1)}}).empty());
  wills.tick(TimePoint(std::chrono::seconds(75)));
  EXPECT_EQ(wills.set_running({}).size(), 1U);
}

}  // namespace
}  // namespace meshmq::node
