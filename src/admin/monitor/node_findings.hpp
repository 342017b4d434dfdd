#pragma once
// The findings of one node.

#include <functional>
#include <optional>

#include "admin/context/context.hpp"
#include "base/finding.hpp"

namespace meshmq::admin {

/// Nothing unless other hosts can log in with the well-known password.
std::optional<Finding> default_password_finding(Context& context);
/// The findings about who can and cannot connect, which are known at once.
Findings access_findings(Context& context);
/// All of them. The workers are asked about their clients.
void find_on_this_node(Context& context, Now now, const std::function<void(const Findings&)>& done);

}  // namespace meshmq::admin
