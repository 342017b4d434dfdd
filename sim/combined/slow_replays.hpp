#pragma once
// Scenarios in which buffered messages take longer to arrive than the default of cluster.replay_wait.

#include "sim/combined/combined.hpp"

namespace meshmq::sim {

/// The subscriber reconnects to the node of the replica, or to another one, to which its session has to move.
void fail_over_with_slow_replay(Combined& run);
void restart_with_slow_replay(Combined& run);

}  // namespace meshmq::sim
