// How long sessions wait for the messages that other nodes have buffered.

#include "node/sessions/moves/flush_barriers.hpp"

#include <gtest/gtest.h>

#include "node/control_parts.hpp"
#include "node/testing/control_harness.hpp"

namespace meshmq::node {
namespace {

using std::chrono::seconds;

class FlushWaitTest : public ControlTest {
 protected:
  FlushWaitTest() { EXPECT_FALSE(is_over_after(Duration(0))); }

  bool is_over_after(Duration time) {
    now.mono += time;
    const bool over = wait.is_over(now);
    parts.flush_barriers.write_rows(now);
    return over;
  }

  ControlParts parts{config, "", 2, routes, ports, Logger(), 5, now};
  FlushWait wait{parts.flush_barriers};
};

TEST_F(FlushWaitTest, EndsAfterTwoSecondsByDefaultAndCountsThat) {
  EXPECT_FALSE(is_over_after(Duration(1999)));
  EXPECT_EQ(parts.stats().replay_timeouts, 0U);
  EXPECT_TRUE(is_over_after(Duration(1)));
  EXPECT_EQ(parts.stats().replay_timeouts, 1U);
}

TEST_F(FlushWaitTest, AChangedSettingAppliesToAWaitThatHasBegun) {
  parts.config.replay_wait = seconds(30);
  EXPECT_FALSE(is_over_after(seconds(10)));
  parts.config.replay_wait = seconds(5);
  EXPECT_TRUE(is_over_after(Duration(0)));
}

TEST_F(FlushWaitTest, ABarrierThatHasPassedIsNoTimeoutHoweverLateThatIsNoticed) {
  for (std::uint16_t i = 0; i < config.workers; ++i)
    parts.flush_barriers.handle(FlushBarrierPassed{config.name, 1}, now);
  EXPECT_TRUE(is_over_after(seconds(10)));
  EXPECT_EQ(parts.stats().replay_timeouts, 0U);
}

}  // namespace
}  // namespace meshmq::node
