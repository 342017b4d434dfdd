#pragma once
// A JSON Web Token (RFC 7519), and what its claims mean for a client.

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "access/jwt_key.hpp"
#include "node/access/auth_backend.hpp"

namespace meshmq::access {

struct JwtToken {
  std::string algorithm;
  std::string key_id;
  bool has_extensions = false;  ///< [RFC 7515 4.1.11] `crit`, of which none is understood
  std::string signed_text;
  std::string signature;
  std::string claims;  ///< JSON, unread until the signature is known to fit

  /// Nothing if `text` is something else, such as an ordinary password.
  static std::optional<JwtToken> parse(std::string_view text);
  bool is_signed_by(const JwtKey& key) const {
    return !has_extensions && key.verifies(algorithm, signed_text, signature);
  }
};

struct JwtPolicy {
  std::map<std::string, std::string> expected{};  ///< auth.jwt.verify_claims.*
  std::string rules_claim = "acl";                ///< auth.jwt.acl_claim_name
  bool disconnects = true;                        ///< auth.jwt.disconnect_after_expire
  Duration leeway{};                              ///< auth.jwt.leeway
  bool client_claims = false;                     ///< auth.jwt.client_claims

  node::AuthAnswer judge(std::string_view claims_json, const node::AuthQuestion& client,
                         WallMillis now) const;
};

}  // namespace meshmq::access
