#pragma once
// Clients read a stream while its lane moves, nodes crash, and the network is partitioned.

#include "sim/simulation.hpp"

namespace meshmq::sim {

/// Checks that:
/// - what one connection has read is a gapless part of the final history, in its order and with its times;
/// - the stream disconnects its readers only after a partition;
/// - the history has every message that was acknowledged or read, once;
/// - planned stops keep each publisher's order.
Outcome run_streams(std::uint64_t seed, bool verbose);

}  // namespace meshmq::sim
