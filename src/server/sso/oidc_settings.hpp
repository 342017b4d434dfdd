#pragma once
// The keys dashboard.sso.oidc.*, checked and compiled.

#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "config/contract/config.hpp"
#include "http/client.hpp"
#include "rule/attributes/attribute_expression.hpp"

namespace meshmq::server {

struct OidcSettings {
  struct NamePart {
    std::string text;
    std::string claim;  ///< follows the text; empty in the last part
  };

  config::Oidc keys;
  http::Url issuer;
  http::Url dashboard;
  std::vector<NamePart> name;
  rule::AttributeExpression role;
  std::string hash;  ///< the same on all nodes that have the same keys

  /// Errors name the key.
  static Result<OidcSettings> read(const config::Oidc& given);

  /// As the operator wrote it, because providers compare the text. It ends with a slash.
  std::string dashboard_url() const;
  std::string redirect_uri() const { return dashboard_url() + "api/v5/sso/oidc/callback"; }
  /// Separated by spaces, and always with `openid`.
  std::string scopes() const;
  http::ClientOptions client_options() const;
  Result<void> check_certificates() const;
};

/// Whether it has HTTPS or a loopback address.
bool is_private_channel(const http::Url& address);
/// Refuses any other.
Result<http::Url> parse_provider_url(std::string_view text);

}  // namespace meshmq::server
