#pragma once
// A backend of access that is slow, refuses, falls silent and comes back.

#include <cstdint>

#include "sim/simulation.hpp"

namespace meshmq::sim {

/// Meanwhile clients connect and publish, and users lose their accounts. Must hold:
/// - Nobody comes in with a wrong password, or after the nodes were told to forget a deleted user.
/// - A right password hears "come in" or "try again", and every packet is answered in time.
/// - A forbidden topic is never acknowledged, an allowed one never denied.
/// - The backend never has more open questions than its pool.
/// - Once it is well, all users come in, deleted ones are gone, and the alarm ends.
Outcome run_backends(std::uint64_t seed, bool verbose);

}  // namespace meshmq::sim
