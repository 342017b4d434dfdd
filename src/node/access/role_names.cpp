// Separate from the accounts, so that parsers can be linked without a node.

#include "node/access/api_accounts.hpp"

namespace meshmq::node {

std::string_view to_string(Role role) {
  if (role == Role::publisher) return "publisher";
  return role == Role::administrator ? "administrator" : "viewer";
}

}  // namespace meshmq::node
