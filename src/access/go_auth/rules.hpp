#pragma once
// What the backends of mosquitto-go-auth have in common.

#include <optional>
#include <string>
#include <string_view>

#include "node/access/auth_backend.hpp"

namespace meshmq::access::go_auth {

inline constexpr broker::AclAction actions[] = {broker::AclAction::receive, broker::AclAction::publish,
                                                broker::AclAction::subscribe};

/// The parameter `acc`.
constexpr int access_number(broker::AclAction action) {
  if (action == broker::AclAction::receive) return 1;
  return action == broker::AclAction::publish ? 2 : 4;
}

/// The answer for a client about which no backend is queried.
std::optional<node::AuthAnswer> answer_unasked(const node::AuthQuestion& question);
/// A superuser of any backend may do everything, so this is an ACL and no part of the login.
node::AuthAnswer superuser_rules();
/// Replaces `%u` and `%c`. Empty if a name would make it begin with `$`.
std::string with_names(std::string_view pattern, const node::AuthQuestion& question);
/// Ignores an invalid filter.
void add_filter(broker::AclRule& rule, const std::string& filter);

}  // namespace meshmq::access::go_auth
