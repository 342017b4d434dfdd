#pragma once
// The queries of mosquitto-go-auth's SQL backends. Their parameters are the user name and `acc`.

#include <string>
#include <string_view>

#include "db/driver.hpp"
#include "node/access/auth_backend.hpp"

namespace meshmq::access::go_auth {

/// With `${username}` for `parameter`, which is `$1` or `?`.
std::string with_named_parameter(std::string_view query, std::string_view parameter);
node::AuthAnswer user_answer(const std::string& hasher, const db::Rows& rows);
/// Either query may be empty.
Result<node::AuthAnswer> query_rules(const std::string& super_query, const std::string& acl_query,
                                     db::Connection& connection, const node::AuthQuestion& question);

}  // namespace meshmq::access::go_auth
