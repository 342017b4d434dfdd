#include "server/sso/oidc_claims.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "rule/sql/json.hpp"

namespace meshmq::server {

namespace {

constexpr double provider_clock_leeway_s = 60;

/// [OpenID Connect Core 2] gives subjects this limit.
bool is_usable_identity(std::string_view text) {
  return !text.empty() && text.size() <= 255 &&
         std::ranges::none_of(text, [](unsigned char c) { return c < ' ' || c == 0x7f; });
}

/// Empty if there is none.
std::string_view id_claims_problem(const rule::Value& claims, const ExpectedClaims& expected) {
  const auto is_client = [&](const rule::Value& one) { return one.text() == expected.client_id; };
  const rule::Value& audience = claims["aud"];
  const double now_s = static_cast<double>(expected.now) / 1000;
  if (claims["iss"].text() != expected.issuer) return "iss is not dashboard.sso.oidc.issuer";
  if (!is_client(audience) && std::ranges::none_of(audience.items(), is_client))
    return "aud does not contain dashboard.sso.oidc.clientid";
  if ((audience.size() > 1 || !claims["azp"].is_missing()) && !is_client(claims["azp"]))
    return "azp is not dashboard.sso.oidc.clientid";
  if (claims["exp"].real() + provider_clock_leeway_s <= now_s)
    return "exp is missing or has passed; check the clocks";
  if (claims["nbf"].real() - provider_clock_leeway_s > now_s) return "nbf is in the future; check the clocks";
  if (claims["nonce"].text() != expected.nonce) return "nonce is not that of this login";
  if (!is_usable_identity(claims["sub"].text())) return "sub is not a text of 1 to 255 printable bytes";
  return {};
}

}  // namespace

Result<rule::Value> check_id_claims(std::string_view json, const ExpectedClaims& expected) {
  auto claims = rule::parse_json(json);
  const std::string_view problem = claims ? id_claims_problem(*claims, expected) : "the claims are not JSON";
  if (!problem.empty()) return fail(Errc::malformed, fmt::format("ID token: {}", problem));
  return claims;
}

Result<rule::Value> add_userinfo(const rule::Value& claims, std::string_view json) {
  auto merged = rule::parse_json(json);
  if (!merged) return fail(Errc::malformed, "userinfo: expected JSON, neither signed nor encrypted");
  if ((*merged)["sub"] != claims["sub"])
    return fail(Errc::malformed, "userinfo: sub is not that of the ID token");
  for (const rule::Member& claim : claims.members()) merged->set(claim.name(), claim.value);
  return merged;
}

std::string name_from_claims(const OidcSettings& settings, const rule::Value& claims) {
  const auto is_unset = [&](const rule::Template::Segment& part) {
    return part.placeholder && (part.lookup(claims).is_missing() || part.lookup(claims).is_null());
  };
  const std::string name = settings.name.render(claims).value_or("");
  const bool is_usable = is_usable_identity(name) && std::ranges::none_of(settings.name.segments(), is_unset);
  return fmt::format("oidc:{}", is_usable ? std::string_view(name) : claims["sub"].text());
}

Result<node::Role> role_from_claims(const OidcSettings& settings, const rule::Value& claims, Now now) {
  const rule::Variables none;
  const auto role = settings.role.evaluate(claims, {.now = now, .variables = &none});
  if (role && *role == "administrator") return node::Role::administrator;
  if (role && *role == "viewer") return node::Role::viewer;
  std::string names;
  for (const rule::Member& claim : claims.members()) names.append(" ").append(claim.name());
  return fail(Errc::refused,
              fmt::format("dashboard.sso.oidc.role_expr {:.200}; the provider sent these claims:{:.500}",
                          role ? "gives neither administrator nor viewer" : "failed: " + role.error().message,
                          names));
}

}  // namespace meshmq::server
