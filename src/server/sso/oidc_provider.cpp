#include "server/sso/oidc_provider.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "json/json.hpp"
#include "sasl/base64.hpp"
#include "server/sso/oidc_claims.hpp"
#include "url/url.hpp"

namespace meshmq::server {

namespace {

std::string_view without_last_slash(std::string_view text) {
  return text.ends_with('/') ? text.substr(0, text.size() - 1) : text;
}

http::Request provider_request(std::string method, std::string target = {}) {
  return {std::move(method), std::move(target), {{"accept", "application/json"}}, {}, {}};
}

/// Errc::refused is about the code, and Errc::invalid_argument about the client's credentials.
Result<std::string> provider_body(std::string_view what, const Result<http::Response>& response) {
  if (!response) return fail(Errc::unreachable, fmt::format("{}: {}", what, response.error().message));
  if (response->status == 200) return response->body;
  const json::Value body = json::parse_json(response->body).value_or(json::Value());
  const std::string_view code = known_oauth_error(body["error"].text());
  Errc kind = code == "invalid_grant" ? Errc::refused : Errc::unreachable;
  if (code == "invalid_client" || code == "unauthorized_client") kind = Errc::invalid_argument;
  // Only Entra ID's number tells an expired secret from a wrong one. Its description may quote the request.
  const auto numbers = body["error_codes"].items();
  const std::string number = numbers.empty() ? "" : fmt::format(" (AADSTS{})", numbers.front().integer());
  return fail(kind, fmt::format("{}: status {}, {}{}", what, response->status, code, number));
}

}  // namespace

std::string_view known_oauth_error(std::string_view code) {
  for (const std::string_view known :
       {"access_denied", "consent_required", "insufficient_scope", "interaction_required", "invalid_client",
        "invalid_grant", "invalid_request", "invalid_scope", "invalid_token", "login_required",
        "server_error", "temporarily_unavailable", "unauthorized_client", "unsupported_grant_type",
        "unsupported_response_type"}) {
    if (code == known) return known;
  }
  return "no standard error code";
}

Result<OidcMetadata> OidcMetadata::parse(std::string_view json, std::string_view configured_issuer) {
  const json::Value document = json::parse_json(json).value_or(json::Value());
  if (!document.is_object()) return fail(Errc::malformed, "discovery: expected a JSON object");
  OidcMetadata found{.issuer = std::string(document["issuer"].text())};
  if (without_last_slash(found.issuer) != without_last_slash(configured_issuer)) {
    return fail(Errc::malformed,
                fmt::format("discovery: the issuer is '{:.200}', which is not dashboard.sso.oidc.issuer",
                            found.issuer));
  }
  std::vector<std::pair<std::string_view, http::Url*>> endpoints = {
      {"authorization_endpoint", &found.authorization},
      {"token_endpoint", &found.token},
      {"jwks_uri", &found.key_set}};
  if (!document["userinfo_endpoint"].text().empty())
    endpoints.emplace_back("userinfo_endpoint", &found.userinfo.emplace());
  for (const auto& [name, endpoint] : endpoints) {
    const auto address = parse_provider_url(document[name].text());
    if (!address)
      return fail(Errc::malformed, fmt::format("discovery: {}: {}", name, address.error().message));
    *endpoint = *address;
  }
  const auto supports = [&](const json::Value& method) {
    return std::ranges::count(document["token_endpoint_auth_methods_supported"].items(), method) > 0;
  };
  found.takes_secret_in_body = supports("client_secret_post");
  found.takes_secret_in_header = !found.takes_secret_in_body || supports("client_secret_basic");
  return found;
}

OidcProvider::OidcProvider(const OidcSettings& settings, Fetch fetch)
    : settings_(settings), fetch_(std::move(fetch)) {}

void OidcProvider::ask(std::string_view what, const http::Url& address, http::Request request,
                       Done<std::string> done) {
  fetch_(address, std::move(request),
         [what, done = std::move(done)](const Result<http::Response>& response, Now now) {
           done(provider_body(what, response), now);
         });
}

// ---------------------------------------------------------------- metadata and keys

void OidcProvider::when_loaded(Now now, Done<void> done) {
  if (now.mono < fresh_until_) return done({}, now);
  load(std::move(done));
}

void OidcProvider::load(Done<void> done) {
  awaiting_load_.push_back(std::move(done));
  if (awaiting_load_.size() > 1) return;
  ask("discovery", settings_.issuer, provider_request("GET", "/.well-known/openid-configuration"),
      [this](const Result<std::string>& body, Now now) {
        if (!body) return finish_load(tl::unexpected(body.error()), now);
        const auto metadata = OidcMetadata::parse(*body, settings_.keys.issuer);
        metadata ? load_keys(*metadata) : finish_load(tl::unexpected(metadata.error()), now);
      });
}

void OidcProvider::load_keys(const OidcMetadata& metadata) {
  ask("jwks_uri", metadata.key_set, provider_request("GET"),
      [this, metadata](const Result<std::string>& body, Now now) {
        if (!body) return finish_load(tl::unexpected(body.error()), now);
        auto keys = access::read_key_set(*body);
        if (!keys) return finish_load(fail(Errc::malformed, "jwks_uri: " + keys.error().message), now);
        // Anybody could sign with a symmetric key that is published.
        std::erase_if(*keys, [](const access::JwtKey& key) { return !key.secret.empty(); });
        keys_ = std::move(*keys);
        metadata_ = metadata;
        fresh_until_ = now.mono + cache_lifetime;
        finish_load({}, now);
      });
}

void OidcProvider::finish_load(const Result<void>& outcome, Now now) {
  for (const Done<void>& done : std::exchange(awaiting_load_, {})) done(outcome, now);
}

// ---------------------------------------------------------------- a login

void OidcProvider::authorization_url(const LoginAttempt& attempt, Now now, const Done<std::string>& done) {
  const std::string query = fmt::format(
      "?response_type=code&client_id={}&redirect_uri={}&scope={}&state={}&nonce={}&code_challenge={}"
      "&code_challenge_method=S256",
      url::encode(settings_.keys.client_id), url::encode(settings_.redirect_uri()),
      url::encode(settings_.scopes()), attempt.state, attempt.nonce, attempt.challenge());
  when_loaded(now, [this, query, done](const Result<void>& loaded, Now later) {
    if (!loaded) return done(tl::unexpected(loaded.error()), later);
    done(metadata_.authorization.origin() + metadata_.authorization.target(query), later);
  });
}

/// [RFC 6749 2.3.1, 4.1.3]
http::Request OidcProvider::token_request(const std::string& code, const LoginAttempt& attempt,
                                          bool secret_in_body) const {
  const std::string id = url::encode(settings_.keys.client_id);
  const std::string secret = url::encode(settings_.keys.secret);
  http::Request request = provider_request("POST");
  request.headers.emplace_back("content-type", "application/x-www-form-urlencoded");
  request.body = fmt::format("grant_type=authorization_code&code={}&redirect_uri={}&code_verifier={}",
                             url::encode(code), url::encode(settings_.redirect_uri()), attempt.verifier);
  if (secret.empty()) {
    request.body += fmt::format("&client_id={}", id);
  } else if (secret_in_body) {
    request.body += fmt::format("&client_id={}&client_secret={}", id, secret);
  } else {
    request.headers.emplace_back("authorization", "Basic " + sasl::to_base64(id + ":" + secret));
  }
  return request;
}

/// Discovery does not tell for which of the two methods this client is registered.
void OidcProvider::ask_for_tokens(const std::string& code, const LoginAttempt& attempt,
                                  const Done<std::string>& done) {
  const bool has_other_method =
      metadata_.takes_secret_in_header && metadata_.takes_secret_in_body && !settings_.keys.secret.empty();
  ask("token_endpoint", metadata_.token, token_request(code, attempt, !metadata_.takes_secret_in_header),
      [=, this](const Result<std::string>& body, Now now) {
        if (body || body.error().code != Errc::invalid_argument || !has_other_method) return done(body, now);
        ask("token_endpoint", metadata_.token, token_request(code, attempt, /*secret_in_body=*/true), done);
      });
}

void OidcProvider::redeem(const std::string& code, const LoginAttempt& attempt, Now now,
                          const Done<json::Value>& done) {
  const auto redeemed = [this, nonce = attempt.nonce, done](const Result<std::string>& body, Now later) {
    if (!body) return done(tl::unexpected(body.error()), later);
    const json::Value response = json::parse_json(*body).value_or(json::Value());
    const auto id = access::JwtToken::parse(response["id_token"].text());
    if (!id)
      return done(fail(Errc::malformed, "token_endpoint: expected a signed, unencrypted ID token"), later);
    find_key({*id, std::string(response["access_token"].text()), nonce}, later, done);
  };
  when_loaded(now, [this, code, attempt, done, redeemed](const Result<void>& loaded, Now later) {
    if (!loaded) return done(tl::unexpected(loaded.error()), later);
    ask_for_tokens(code, attempt, redeemed);
  });
}

bool OidcProvider::has_signed(const access::JwtToken& token) const {
  return std::ranges::any_of(keys_, [&](const access::JwtKey& key) {
    return (token.key_id.empty() || key.id.empty() || key.id == token.key_id) && token.is_signed_by(key);
  });
}

void OidcProvider::find_key(const Tokens& tokens, Now now, const Done<json::Value>& done) {
  const bool may_reload = !awaiting_load_.empty() || now.mono >= next_key_reload_;
  if (!may_reload || has_signed(tokens.id)) return read_claims(tokens, now, done);
  next_key_reload_ = now.mono + key_reload_interval;
  load([this, tokens, done](const Result<void>& loaded, Now later) {
    loaded ? read_claims(tokens, later, done) : done(tl::unexpected(loaded.error()), later);
  });
}

void OidcProvider::read_claims(const Tokens& tokens, Now now, const Done<json::Value>& done) {
  if (!has_signed(tokens.id)) {
    return done(fail(Errc::malformed,
                     fmt::format("ID token: no public key of the provider verifies its {:.10} signature",
                                 tokens.id.algorithm)),
                now);
  }
  const auto claims =
      check_id_claims(tokens.id.claims, {metadata_.issuer, settings_.keys.client_id, tokens.nonce, now.wall});
  if (!claims || !metadata_.userinfo || has_needed_claims(settings_, *claims)) return done(claims, now);
  if (std::ranges::any_of(tokens.access_token, [](unsigned char c) { return c < ' '; }))
    return done(fail(Errc::malformed, "token_endpoint: the access token has control characters"), now);
  http::Request request = provider_request("GET");
  request.headers.emplace_back("authorization", "Bearer " + tokens.access_token);
  // With only some of the claims, role_expr could grant too much.
  ask("userinfo", *metadata_.userinfo, std::move(request),
      [claims, done](const Result<std::string>& body, Now later) {
        if (!body) return done(tl::unexpected(body.error()), later);
        done(add_userinfo(*claims, *body), later);
      });
}

}  // namespace meshmq::server
