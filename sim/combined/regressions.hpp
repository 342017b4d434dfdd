#pragma once
// Defects that the combined mode has found, as written scenarios: a seed stops to reproduce one as soon as
// the code draws one more random number.

#include <cstdint>
#include <string>
#include <vector>

#include "sim/simulation.hpp"

namespace meshmq::sim {

/// The first name is "all".
std::vector<std::string> regression_names();
Outcome run_regression(const std::string& name, std::uint64_t seed, bool verbose);

}  // namespace meshmq::sim
