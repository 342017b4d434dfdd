#pragma once
// Access by what lies outside the node, in the words of the keys: src/access reads and asks.

#include <string>

/// Backends of authentication, as they are asked behind the built-in users. `X(ldap)` stands
/// for access::make_ldap_backend() (access/backends.hpp); its options are a member of Access.
#define MESHMQ_AUTH_BACKENDS(X)

namespace meshmq::config {

struct Access {
  std::string acl_file;  ///< empty: the default rules
};

}  // namespace meshmq::config
