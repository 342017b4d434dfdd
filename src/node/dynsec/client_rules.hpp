#pragma once
// Flattens a client's roles into ACL rules.

#include <optional>

#include "broker/acl/acl_rule.hpp"
#include "node/dynsec/directory.hpp"
#include "topic/placeholders.hpp"

namespace meshmq::node::dynsec {

/// Its own roles, those of its groups, and the defaults, which decide on every topic. An unknown user
/// is only kept from `$CONTROL`. Nothing: the roles have more than client_rules_max rules.
std::optional<broker::AclRules> rules_of(const Directory& directory, const topic::ClientNames& names);

}  // namespace meshmq::node::dynsec
