#pragma once
// Turns a client's roles into ACL rules.

#include <optional>

#include "broker/acl/acl_rule.hpp"
#include "node/dynsec/directory.hpp"

namespace meshmq::node::dynsec {

/// auth.dynsec.placeholders. mosquitto 2.0 takes `%c` and `%u` literally, and 2.1 replaces them. An ACL that
/// denies always applies in both ways.
enum class Placeholders : bool { literal, replaced };

/// auth.dynsec.strict_wildcards. In mosquitto 2.0 the pattern `#` covers `$SYS/#`, and in 2.1 it does not.
enum class Wildcards : bool { lenient, strict };

/// Whether it would allow less with Wildcards::strict.
bool allows_by_leading_wildcard(const Acl& acl);
/// Whether it would allow something else with Placeholders::replaced.
bool allows_by_placeholder(const Acl& acl);

/// Compiles each role at its first use; all its clients share the result. Thread rule: one owner.
class CompiledRoles {
 public:
  explicit CompiledRoles(const Directory& directory) : directory_(directory) {}

  /// Must follow every Directory::on_change.
  void forget(Kind kind, std::string_view name);
  /// The user's own roles, those of its groups, and the defaults, which decide on every topic. An unknown
  /// user is only kept from `$CONTROL`. Nothing: the roles have more than client_rules_max rules.
  std::optional<broker::AclRules> rules_of(std::string_view username, Placeholders placeholders,
                                           Wildcards wildcards = Wildcards::lenient);

 private:
  const Directory& directory_;
  Placeholders placeholders_ = Placeholders::literal;
  Wildcards wildcards_ = Wildcards::lenient;
  std::map<std::string, broker::AclRulesPtr> roles_;
  broker::AclRulesPtr defaults_;
};

}  // namespace meshmq::node::dynsec
