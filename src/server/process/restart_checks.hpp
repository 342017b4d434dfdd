#pragma once
// What `meshmq restart` checks before it stops a running node.

#include <string>
#include <vector>

#include "config/load.hpp"

namespace meshmq::server {

/// Why a node with this configuration would not start in place of the one that runs in its data directory:
/// everything that `check-config` finds, and what depends on this machine. One line each.
std::vector<std::string> restart_errors(config::Loaded loaded);

}  // namespace meshmq::server
