#pragma once
// Checks the deliveries of a finished run for duplicates and order.

#include <span>

#include "sim/combined/excuses.hpp"
#include "sim/simulation.hpp"

namespace meshmq::sim {

/// Adds violations and coverage to `outcome`. It runs at the end, because some exceptions show only after
/// the delivery, such as a second session on a node that is still down.
void audit(std::span<const Delivery> deliveries, const Ledger& ledger, const Excuses& excuses,
           Outcome& outcome);

}  // namespace meshmq::sim
