#pragma once
// Handling of a node that starts with its old data under a new name.

#include <string>

#include "base/time.hpp"

namespace meshmq::server {

/// Whether the two differ in their IP address only: a machine or container that has got another one.
bool only_address_differs(const std::string& name, const std::string& former);

/// Returns the membership that the node had as `former`, under its new name. The former name stays an
/// unreachable member without a vote, unless there are no others. `image` is as in cluster::Membership; the
/// result is empty if it cannot be read.
std::string renamed_membership(const std::string& image, const std::string& former, const std::string& name,
                               WallMillis now);

}  // namespace meshmq::server
