// The dashboard's single sign-on. What cannot be translated leaves it disabled, and never stops the start.

#include <fmt/format.h>

#include <algorithm>

#include "config/emqx5/sections.hpp"
#include "url/url.hpp"

namespace meshmq::config::emqx5 {

namespace {

/// EMQX writes role_expr in jq. Empty unless it is a constant or the path of a claim.
std::string role_expression_of_jq(const std::string& jq) {
  if (jq == "\"viewer\"" || jq == "\"administrator\"") return replace_all(jq, "\"", "'");
  const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_'; };
  const auto is_of_path = [&](char c) { return is_letter(c) || (c >= '0' && c <= '9') || c == '.'; };
  const bool is_path =
      jq.size() > 1 && jq[0] == '.' && is_letter(jq[1]) && std::ranges::all_of(jq, is_of_path);
  return is_path && jq != ".viewer" && jq != ".administrator" ? jq.substr(1) : "";
}

bool is_base_url(const std::string& text, std::string_view scheme) {
  const auto parts = url::parse(text);
  return parts && parts->scheme == scheme && !parts->user &&
         text.find_first_of("?#; \t\r\n") == std::string::npos;
}

bool has_contents(const Translator& t, const std::string& file) {
  return t.host.read(t.deployment.locate(file, t.host)).value_or("").find_first_not_of(" \t\r\n") !=
         std::string::npos;
}

bool has_oidc_secret(Translator& t, const Place& oidc) {
  constexpr std::string_view scheme = "file://";
  const std::string secret = t.text(oidc["secret"]);
  return !secret.starts_with(scheme) || has_contents(t, secret.substr(scheme.size()));
}

/// Any member that is not known to be harmless may restrict who logs in, as force_mfa and namespace_expr do.
std::string unsupported_oidc_member(const Place& oidc) {
  const auto known = words_of(
      "enable backend issuer clientid secret scopes name_var name_var_source role_expr role_source "
      "namespace_source dashboard_addr ssl session_expiry require_pkce preferred_auth_methods provider "
      "fallback_methods");
  const auto unset = words_of("none null false");
  for (const hocon::Value& member : oidc.value->items) {
    const bool is_unset =
        member.is_scalar() && (member.text.empty() || std::ranges::count(unset, member.text) > 0);
    if (!is_unset && std::ranges::count(known, member.name) == 0) return member.name;
  }
  return {};
}

constexpr std::string_view emqx_dashboard_addr = "http://127.0.0.1:18083";

/// Empty if there is none.
std::string oidc_obstacle(Translator& t, const Place& oidc) {
  if (const std::string name = unsupported_oidc_member(oidc); !name.empty())
    return name + " is not supported";
  if (!t.has("dashboard.sso.oidc.role_expr"))
    return "dashboard.sso.oidc.role_expr has no default, and of jq only a constant or a path is translated";
  if (!is_base_url(t.text(oidc["issuer"]), "https")) return "the issuer is not an HTTPS URL";
  if (t.text(oidc["clientid"]).empty()) return "clientid is missing";
  const std::string shown = t.text(oidc["name_var"], "${sub}");
  if (shown.find('}', shown.find("${")) == std::string::npos || shown.find("${}") != std::string::npos)
    return "name_var names no claim";
  if (!has_oidc_secret(t, oidc)) return "the file of the secret cannot be read";
  const std::string own = t.text(oidc["dashboard_addr"], emqx_dashboard_addr);
  if (!is_base_url(own, "https") && !is_base_url(own, "http")) return "dashboard_addr is not a URL";
  if (!t.text(oidc["ssl.certfile"]).empty()) return "ssl.certfile is not supported";
  const std::string authorities = t.text(oidc["ssl.cacertfile"]);
  return authorities.empty() || has_contents(t, authorities) ? "" : "ssl.cacertfile cannot be read";
}

void translate_oidc(Translator& t, const Place& oidc) {
  const std::string prefix = "dashboard.sso.oidc.";
  t.copy_each(oidc, prefix, "issuer clientid scopes name_var ssl.cacertfile>cacertfile");
  t.copy(oidc["dashboard_addr"], prefix + "dashboard_addr", emqx_dashboard_addr);
  if (has_oidc_secret(t, oidc)) t.copy(oidc["secret"], prefix + "secret");
  if (const std::string role = role_expression_of_jq(t.text(oidc["role_expr"])); !role.empty())
    t.set(prefix + "role_expr", role, oidc["role_expr"]);
  if (const std::string obstacle = oidc_obstacle(t, oidc); !obstacle.empty())
    return t.omit(oidc,
                  fmt::format("{}; single sign-on is off unless MeshMQ's own settings have {}enable = true",
                              obstacle, prefix));
  // As a default, so that the pin of an upgrade overrides it.
  t.imply(prefix + "enable", "true");
  t.ignore(oidc,
           "backend=oidc provider=generic require_pkce=true session_expiry=30s client_jwks=none "
           "ssl.enable=true ssl.verify=verify_peer");
  t.ignore_rest(oidc);
}

}  // namespace

void translate_sso(Translator& t, const Place& sso) {
  for (const Place& provider : sso.items()) {
    if (!t.flag(provider["enable"], false)) {
      t.accept(provider);
    } else if (provider.value->name == "oidc") {
      translate_oidc(t, provider);
    } else {
      t.omit(provider, "single sign-on is not supported, except by OIDC");
    }
  }
}

}  // namespace meshmq::config::emqx5
