#pragma once
// The keys client_attrs.*: expressions of the rule language over a client's names.

#include <map>
#include <string>

#include "base/result.hpp"
#include "node/access/auth_backend.hpp"

namespace meshmq::access {

/// Empty if there are no expressions. One that fails for a client, or gives no text or integer, sets nothing.
/// Thread rule of the result: one owner.
Result<node::InitialAttributes> make_initial_attributes(
    const std::map<std::string, std::string>& expressions);

}  // namespace meshmq::access
