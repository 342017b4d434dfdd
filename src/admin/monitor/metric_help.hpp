#pragma once
// Descriptions of the metrics in metrics.hpp, for the HELP lines of /metrics.

#include <string>
#include <string_view>

namespace meshmq::admin {

/// Describes a counter of metrics_of(). Returns `name` itself if it has no description.
std::string counter_help(std::string_view name);
/// Describes a `.count` or `.max` of stats_of(). Returns `name` itself if it has no description.
std::string gauge_help(std::string_view name);

}  // namespace meshmq::admin
