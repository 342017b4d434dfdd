#include "node/wills/clearing_wills.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

class ClearingWillsTest : public ::testing::Test {
 protected:
  ClearingWillsTest() { sender.published(*message, {5, 1}, {}); }

  const mqtt::MessagePtr message = mqtt::Message::make({.topic = "status"});
  ClearingWills sender{1000};
  ClearingWills receiver{1000};
};

TEST_F(ClearingWillsTest, ANoticeMatchesOnlyItsOwnDeletion) {
  EXPECT_TRUE(receiver.receive(sender.frames().at(0), {}).empty());
  EXPECT_FALSE(receiver.deleted(message, {}, {6, 1}, {}));
  EXPECT_TRUE(receiver.deleted(message, {}, {5, 1}, {}));
}

TEST_F(ClearingWillsTest, ADeletionMayComeFirstAndIsMatchedOnce) {
  EXPECT_FALSE(receiver.deleted(message, {}, {5, 1}, {}));
  EXPECT_TRUE(receiver.receive(sender.frames().at(0).substr(0, 25), {}).empty());
  EXPECT_EQ(receiver.receive(sender.frames().at(0), {}).size(), 1U);
  EXPECT_TRUE(receiver.receive(sender.frames().at(0), {}).empty());
}

TEST_F(ClearingWillsTest, NoticesAreBoundedAndOutlastAPartition) {
  for (int i = 0; i < 100; ++i) sender.published(*message, {}, {});
  sender.tick(true, TimePoint(std::chrono::hours(1)));
  EXPECT_LE(sender.frames().at(0).size(), 1001U);
  sender.tick(false, TimePoint(std::chrono::hours(1)));
  EXPECT_TRUE(sender.frames().empty());
}

}  // namespace
}  // namespace meshmq::node
