#pragma once
// The password hashes of mosquitto-go-auth.

#include <string>

#include "node/access/auth_backend.hpp"

namespace meshmq::access::go_auth {

/// A check of the password, or a denial if `stored` is no hash of that hasher.
node::AuthAnswer hash_answer(const std::string& hasher, const std::string& stored);

}  // namespace meshmq::access::go_auth
