#pragma once
// Which sources a node's configuration came from, and which it cannot use.

#include <string>
#include <vector>

#include "config/load.hpp"

namespace meshmq::server {

/// Adds an error for EMQX variables and files that restrict access or form the cluster and would be ignored.
/// With migration.unsupported_emqx_settings = ignore they are warnings.
void check_emqx_leftovers(config::Loaded& loaded);

/// Lines for every start: the files that were read, and the keys in them that other sources override.
std::vector<std::string> describe_sources(const config::Request& request, const config::Loaded& loaded);

}  // namespace meshmq::server
