#include "server/sso/oidc_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <utility>

#include "config/anonymous.hpp"
#include "sasl/digest.hpp"

namespace meshmq::server {

namespace {

tl::unexpected<Error> bad_oidc_key(std::string_view key, std::string_view why) {
  return fail(Errc::invalid_argument, fmt::format("dashboard.sso.oidc.{}: {}", key, why));
}

Result<http::Url> parse_base_url(std::string_view text, Result<http::Url> (*parse)(std::string_view)) {
  if (text.find_first_of("?#; \t\r\n") == std::string_view::npos) return parse(text);
  return fail(Errc::invalid_argument, "expected a URL without a query, a fragment, semicolons or spaces");
}

/// The templates of rules do not allow the colons and slashes that names of claims have.
std::vector<OidcSettings::NamePart> split_name_var(std::string text) {
  std::vector<OidcSettings::NamePart> parts;
  for (;;) {
    const std::size_t begin = text.find("${");
    const std::size_t end = text.find('}', begin);
    if (end == std::string::npos) break;
    parts.push_back({text.substr(0, begin), text.substr(begin + 2, end - begin - 2)});
    text.erase(0, end + 1);
  }
  parts.push_back({text, {}});
  return parts;
}

/// Without dashboard_addr and cacertfile, which may differ between nodes and decide nobody's rights.
std::string hash_of_oidc_keys(const config::Oidc& keys) {
  std::string text;
  for (const std::string* value :
       {&keys.issuer, &keys.client_id, &keys.secret, &keys.scopes, &keys.name_var, &keys.role_expr})
    text += fmt::format("{}:{}", value->size(), *value);
  return sasl::hash(sasl::Digest::sha256, text);
}

}  // namespace

bool is_private_channel(const http::Url& address) {
  return address.tls || config::is_loopback(address.host);
}

Result<http::Url> parse_provider_url(std::string_view text) {
  auto address = http::Url::parse(text);
  if (!address || is_private_channel(*address)) return address;
  return fail(Errc::invalid_argument, "HTTPS is required; HTTP is accepted only for a loopback address");
}

Result<OidcSettings> OidcSettings::read(const config::Oidc& given) {
  for (const auto& [key, value] :
       {std::pair("issuer", &given.issuer), std::pair("clientid", &given.client_id),
        std::pair("role_expr", &given.role_expr), std::pair("dashboard_addr", &given.dashboard_addr)}) {
    if (value->empty()) return bad_oidc_key(key, "must be set while single sign-on is enabled");
  }
  const auto provider = parse_base_url(given.issuer, parse_provider_url);
  if (!provider) return bad_oidc_key("issuer", provider.error().message);
  const auto own = parse_base_url(given.dashboard_addr, http::Url::parse);
  if (!own) return bad_oidc_key("dashboard_addr", own.error().message);
  if (given.role_expr.starts_with('.'))
    return bad_oidc_key("role_expr", "jq is not supported; write the name of a claim without the first dot");
  const auto expression = rule::AttributeExpression::parse_with_any_variables(given.role_expr);
  if (!expression) return bad_oidc_key("role_expr", expression.error().message);
  for (const std::string& claim : expression->variable_names()) {
    if (claim == "viewer" || claim == "administrator")
      return bad_oidc_key("role_expr", "a role needs quotes; without them it is the name of a claim");
  }
  const auto parts = split_name_var(given.name_var);
  if (parts.front().claim.empty()) return bad_oidc_key("name_var", "expected a claim, such as ${email}");
  return OidcSettings{.keys = given,
                      .issuer = *provider,
                      .dashboard = *own,
                      .name = parts,
                      .role = *expression,
                      .hash = hash_of_oidc_keys(given)};
}

std::string OidcSettings::dashboard_url() const {
  return keys.dashboard_addr.ends_with('/') ? keys.dashboard_addr : keys.dashboard_addr + "/";
}

std::string OidcSettings::scopes() const {
  std::string written = keys.scopes;
  std::replace(written.begin(), written.end(), ',', ' ');
  std::istringstream words(written);
  std::string all = "openid";
  for (std::string word; words >> word;) {
    if (word != "openid") all.append(" ").append(word);
  }
  return all;
}

http::ClientOptions OidcSettings::client_options() const {
  return {.tls = tls::client_options("dashboard.sso.oidc", keys.cacertfile)};
}

Result<void> OidcSettings::check_certificates() const {
  if (keys.cacertfile.empty()) return {};
  boost::asio::io_context io;
  return http::Client(io, client_options()).read_certificates();
}

}  // namespace meshmq::server
