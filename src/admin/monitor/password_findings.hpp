#pragma once
// Findings about the strength and the cost of password hashes.

#include <cstdint>
#include <functional>

#include "admin/context/context.hpp"
#include "base/finding.hpp"

namespace meshmq::admin {

/// Scans the built-in users in slices. `connections`: the clients that are connected to this node.
void find_password_problems(Context& context, std::uint64_t connections, Now now,
                            const std::function<void(const Findings&)>& done);

}  // namespace meshmq::admin
