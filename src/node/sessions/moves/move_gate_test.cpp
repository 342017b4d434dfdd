// When a request for a session passes under pause_minority.

#include <gtest/gtest.h>

#include "node/control_parts.hpp"
#include "node/testing/control_harness.hpp"

namespace meshmq::node {
namespace {

using MoveGateTest = ControlTest;

TEST_F(MoveGateTest, StaysClosedWhileTheNodeMayYetDiscardItsSessions) {
  config.partition_handling = "pause_minority";
  ControlParts parts(config, "", 2, routes, ports, Logger(), 5, now);
  parts.sessions.frame("b@h", wire::encode(wire::TakeOver{.request = 1, .stamp = {}, .client_id = "x"}), now);
  parts.flush_barriers.write_rows(now);
  EXPECT_FALSE(parts.sessions.answer_waiting(now)) << "the barrier is in transit";

  parts.sessions.moves().suspend();
  for (std::uint16_t i = 0; i < config.workers; ++i)
    parts.flush_barriers.handle(FlushBarrierPassed{config.name, 1}, now);
  EXPECT_FALSE(parts.sessions.answer_waiting(now));
  parts.sessions.moves().resume(now);
  EXPECT_TRUE(parts.sessions.answer_waiting(now));
}

}  // namespace
}  // namespace meshmq::node
