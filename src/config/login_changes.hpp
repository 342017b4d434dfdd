#pragma once
// Finds the changed settings that can change the result of a login.

#include <set>
#include <string>
#include <vector>

#include "config/layers.hpp"
#include "node/contract/login_change.hpp"

namespace meshmq::config {

/// One entry for each of `keys` that affects logins and has another value in `after`. Setting a key to its
/// default, as the API and `conf apply` do along with other keys, is no change.
std::vector<node::LoginChange> login_changes(const std::set<std::string>& keys, const Merged& before,
                                             const Merged& after);

}  // namespace meshmq::config
