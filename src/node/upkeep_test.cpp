// When expired rows are removed.

#include <gtest/gtest.h>

#include "node/testing/control_harness.hpp"

namespace meshmq::node {
namespace {

using UpkeepTest = ControlTest;

TEST_F(UpkeepTest, ExpiredRowsGoBeforeTheNextRoundOfAVerification) {
  retain("t", "x", 0, 1);
  control->tick(now);
  now = {now.mono + Duration(2000), now.wall + 2000};
  control->tick(now);
  ASSERT_EQ(control->stats().retained, 1U);
  control->verify(OperationId(1), now);
  control->tick(now);
  EXPECT_EQ(control->stats().retained, 0U);
}

}  // namespace
}  // namespace meshmq::node
