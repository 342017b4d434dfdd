#pragma once
// One clock at a time is wrong by weeks: while its node runs, when it starts, and when it takes over.

#include "sim/simulation.hpp"

namespace meshmq::sim {

/// Checks, for a cluster of three and for a standalone node that starts in the past, that:
/// - a stream, a queue and an offline session keep every acknowledged message;
/// - a ban and a retained message last, and short ones end;
/// - a stream's `ts` is the real time, except on a standalone node whose clock has not been set;
/// - the alarm is active exactly while the clock is wrong.
/// `trusts_clocks`: the nodes run on their system clocks, so the checks must fail.
Outcome run_wrong_clock(std::uint64_t seed, bool trusts_clocks, bool verbose);

}  // namespace meshmq::sim
