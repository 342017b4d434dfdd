#pragma once
// Some keys of a queue and of a sink are stuck, while nodes stop and crash and consumers come and go.

#include "sim/simulation.hpp"

namespace meshmq::sim {

/// Checks that:
/// - a free consumer or connection does not wait while a message of another key exists;
/// - each key's messages arrive in order, and all of them once it recovers;
/// - a planned stop gives no running job to a second consumer.
Outcome run_parking(std::uint64_t seed, bool verbose);

}  // namespace meshmq::sim
