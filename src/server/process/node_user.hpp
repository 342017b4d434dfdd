#pragma once
// Lets `sudo meshmq restart` run as the user of the node, so that the new process does not run as root.

#include <string>

#include "base/result.hpp"

namespace meshmq::server {

/// If this process is root's and the node in `data_dir` is not, takes on the node's user, groups,
/// capabilities and limit of open files. Returns whether it did.
Result<bool> switch_to_node_user(const std::string& data_dir);

}  // namespace meshmq::server
