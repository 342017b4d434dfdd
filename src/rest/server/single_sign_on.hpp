#pragma once
// What the API needs from the login through an identity provider.

#include <optional>
#include <string_view>

#include "node/access/login_tokens.hpp"
#include "rest/contract/endpoint.hpp"

namespace meshmq::rest {

/// Thread rule: the control thread.
class SingleSignOn {
 public:
  virtual ~SingleSignOn() = default;

  // The three requests of a login, in their order. Each answers its call.
  virtual void start(const Call& call) = 0;
  virtual void callback(const Call& call) = 0;
  virtual void issue_token(const Call& call) = 0;

  /// Nothing if the token is unknown or has expired, or was issued under other settings.
  virtual std::optional<node::SsoLoginRow> find_login(std::string_view token, Now now) const = 0;
};

}  // namespace meshmq::rest
