#pragma once
// Flattens a client's roles into ACL rules.

#include <optional>

#include "broker/acl/acl_rule.hpp"
#include "node/dynsec/directory.hpp"
#include "topic/placeholders.hpp"

namespace meshmq::node::dynsec {

/// auth.dynsec.placeholders. mosquitto 2.0 takes `%c` and `%u` literally, and 2.1 replaces them. An ACL that
/// denies always applies in both ways.
enum class Placeholders : bool { literal, replaced };

/// Whether it would allow something else with Placeholders::replaced.
bool allows_by_placeholder(const Acl& acl);

/// Its own roles, those of its groups, and the defaults, which decide on every topic. An unknown user
/// is only kept from `$CONTROL`. Nothing: the roles have more than client_rules_max rules.
std::optional<broker::AclRules> rules_of(const Directory& directory, const topic::ClientNames& names,
                                         Placeholders placeholders);

}  // namespace meshmq::node::dynsec
