#pragma once
// The access control settings that the control thread sends to its workers.

#include <cstdint>

#include "broker/acl/acl_rule.hpp"

namespace meshmq::broker {

/// What a client-specific rule of the built-in database is keyed by.
enum class AclSubject : std::uint8_t { client_id, username };

/// Applies to all clients of a node. Workers receive a new policy after every change.
struct AccessPolicy {
  bool ask = false;               ///< the control thread must authenticate clients: there are users or bans
  AclRulesPtr everybody{};        ///< the built-in database's rules for `$all`
  AclRulesPtr file{};             ///< acl_file: evaluated last
  bool file_is_built_in = false;  ///< acl_file is not set: `file` yields to acl_nomatch = deny
  bool reserves_control = false;  ///< dynamic security is in use, so `$CONTROL/...` is not routed
};

}  // namespace meshmq::broker
