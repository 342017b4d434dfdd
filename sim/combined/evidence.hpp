#pragma once
// The facts behind the excuses, as text for whoever diagnoses a seed. Times are in milliseconds.

#include <string>

#include "sim/combined/history.hpp"
#include "sim/combined/trails.hpp"

namespace meshmq::sim {

std::string describe_outages(const History& history);
std::string describe(const SessionHistory& session);
std::string describe(const Trail& trail);

}  // namespace meshmq::sim
