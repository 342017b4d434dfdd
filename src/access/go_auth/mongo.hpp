#pragma once
// The documents of mosquitto-go-auth's MongoDB backend.

#include <string>

#include "db/driver.hpp"
#include "node/access/auth_backend.hpp"

namespace meshmq::access::go_auth {

struct MongoRules {
  std::string users;        ///< their collection
  std::string common;       ///< the collection of the ACLs for all users; empty: no ACL is read
  std::string super_field;  ///< empty: there are no superusers

  Result<node::AuthAnswer> operator()(db::Connection& connection, const node::AuthQuestion& question) const;
};

}  // namespace meshmq::access::go_auth
