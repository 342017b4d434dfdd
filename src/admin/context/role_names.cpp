// Separate from the accounts, so that parsers can be linked without a node.

#include "admin/context/accounts.hpp"

namespace meshmq::admin {

Result<node::Role> parse_role(std::string_view word) {
  for (const node::Role role : {node::Role::viewer, node::Role::administrator, node::Role::publisher}) {
    if (word == to_string(role)) return role;
  }
  return fail(Errc::invalid_argument, "role must be administrator or viewer, or publisher for an API key");
}

}  // namespace meshmq::admin
