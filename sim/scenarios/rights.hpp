#pragma once
// Rights are withdrawn and restored under auth.revocation = enforce.

#include <cstdint>

#include "sim/simulation.hpp"

namespace meshmq::sim {

/// The rights come from stored rules, dynamic security or a backend. Meanwhile sessions move, nodes crash and
/// join, and the backend fails. Must hold:
/// - An enforced denial lets no delivery begin.
/// - Nothing published during a suspension arrives through it.
/// - A client loses nothing that was acknowledged before its first denial, and receives again in the end.
/// - No login meets half a replacement of the authenticator.
/// - No other user can connect under the client ID of a session.
Outcome run_rights(std::uint64_t seed, bool verbose);

}  // namespace meshmq::sim
