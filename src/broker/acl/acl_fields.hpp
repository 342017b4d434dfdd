#pragma once
// An ACL rule as JSON objects and database rows write it.

#include <string>
#include <vector>

#include "base/result.hpp"
#include "broker/acl/acl_rule.hpp"

namespace meshmq::broker {

struct AclFields {
  std::string permission{};           ///< allow, deny
  std::string action{};               ///< publish, subscribe, all; or pub, sub
  std::vector<std::string> topics{};  ///< filters, or `eq FILTER`
  std::vector<std::string> qos{};     ///< `1`, `0,1` or `{0,1}` each; none: every QoS
  std::string retain{};               ///< true, false, t, f, 1, 0; empty or `all`: either
};

/// Fails with the field that is wrong.
Result<AclRule> make_acl_rule(const AclFields& fields);

}  // namespace meshmq::broker
