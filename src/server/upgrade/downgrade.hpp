#pragma once
// What would keep an earlier release from starting on this node, or from doing its work.

#include <string>
#include <vector>

#include "config/layers.hpp"
#include "server/upgrade/stored_data.hpp"

namespace meshmq::server {

/// A line for each obstacle, beginning with its place. None repeats a value, which may be a secret.
std::vector<std::string> downgrade_obstacles(Version target, const config::Merged& settings,
                                             const StoredData& stored);

}  // namespace meshmq::server
