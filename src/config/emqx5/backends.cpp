// Authenticators and sources that query a server, and JWT. A backend has one connection for both purposes, so
// its keys are always written: Translator::set() then notices if the two differ, and need two backends.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "config/emqx5/sections.hpp"
#include "config/schema/numbered_backends.hpp"
#include "config/source/emqx_settings.hpp"

namespace meshmq::config::emqx5 {

namespace {

/// Without it the backend would silently be left out of the chain.
std::string required(Translator& t, const Place& place) {
  std::string value(trim(t.text(place), " \t\n"));
  if (value.empty()) t.refuse(place, "this key is required");
  return value;
}

void translate_http(Translator& t, const Place& place, const std::string& prefix, Purpose purpose) {
  const bool authenticates = purpose == Purpose::authentication;
  const std::string request = prefix + (authenticates ? "auth_req." : "acl_req.");
  const std::string url = required(t, place["url"]);
  t.set(request + "url", url, place["url"]);
  t.set(request + "method", t.text(place["method"], "post"), place["method"]);
  const Place body = place["body"];
  t.accept(body);
  if (body && !body.is(hocon::Kind::object)) t.refuse(body, "expected an object");
  t.set(request + "body", body.is(hocon::Kind::object) ? hocon::to_json(*body.value) : "{}", body);
  if (!place["headers"]) {
    t.imply(request + "headers.accept", "application/json");
    t.imply(request + "headers.cache-control", "no-cache");
  }
  for (const Place& header : place["headers"].items()) {
    const std::string name = key_of_words(header.value->name);  // in lower case
    std::string value = t.text(header);
    // The HTTP client manages its connections.
    if (name != "connection" && name != "keep-alive")
      t.set(fmt::format("{}headers.{}", request, name), std::move(value), header);
  }
  t.set(prefix + "response_format", "result", place);
  t.copy_largest(place["request_timeout"], prefix + "timeout", authenticates ? "5s" : "30s");
  t.copy_largest(place["connect_timeout"], prefix + "connect_timeout", "15s");
  // EMQX pipelines requests, so the same number of connections would carry fewer here.
  t.copy_largest({.origin = place.origin}, prefix + "pool_size", "32");
  t.copy_largest(place["pool_size"], prefix + "pool_size", "8");
  if (url.starts_with("https://")) {
    translate_client_tls(t, place["ssl"], prefix + "ssl.");
  } else {
    t.accept(place["ssl"]);
  }
  t.ignore(place, "enable_pipelining=100 max_inactive=10s pool_type=random max_retries retry_interval");
}

void translate_connection(Translator& t, const Place& place, const std::string& prefix,
                          std::string_view kind) {
  const Place server = place["server"].or_else(place["servers"]);
  t.set(prefix + "server", required(t, server), server);
  const bool is_redis = kind == "redis";
  t.set(prefix + "database", t.text(place["database"], is_redis ? "0" : ""), place["database"]);
  t.set(prefix + "username", t.text(place["username"], kind == "mysql" ? "root" : ""), place["username"]);
  t.set(prefix + "password", t.secret(place["password"]), place["password"]);
  t.copy_largest(place["pool_size"], prefix + "pool", "8");
  t.copy_largest(place["query_timeout"], prefix + "query_timeout", "5s");
  const bool has_tls = t.flag(place["ssl.enable"], false);
  t.set(prefix + "ssl", has_tls ? "on" : "off", place["ssl.enable"]);
  if (has_tls) {
    translate_client_tls(t, place["ssl"], prefix + "ssl.");
  } else {
    t.accept(place["ssl"]);
  }
  t.set(prefix + "result_format", "named", place);
  t.ignore(place, "auto_reconnect=true disable_prepared_statements=false prepare_statement connect_timeout");
}

/// A filter of equalities as `field=value,field=value`.
std::string mongo_selector(Translator& t, const Place& filter) {
  std::vector<std::string> conditions;
  for (const Place& field : filter.items()) {
    const std::string& name = field.value->name;
    const std::string& value = field.value->text;
    if (!field.is(hocon::Kind::text) || name.starts_with('$') ||
        (name + value).find_first_of(",=") != std::string::npos)
      t.refuse(field, "a filter can only compare fields with strings that contain no comma or equals sign");
    t.accept(field);
    conditions.push_back(fmt::format("{}={}", name, with_literal_percent(value)));
  }
  if (conditions.empty()) t.refuse(filter, "a filter is required");
  return fmt::format("{}", fmt::join(conditions, ","));
}

void translate_mongo(Translator& t, const Place& place, const std::string& prefix, Purpose purpose) {
  t.set(prefix + "type", t.text(place["mongo_type"], "single"), place["mongo_type"]);
  t.set(prefix + "auth_source", t.text(place["auth_source"], "admin"), place["auth_source"]);
  t.copy_each(place, prefix, "replica_set_name>rs_set_name r_mode");
  if (t.flag(place["srv_record"], false)) t.refuse(place["srv_record"], "SRV records are not supported");
  t.ignore(place, "w_mode=unsafe use_legacy_protocol=auto topology limit=1000");
  if (t.text(place["skip"], "0") != "0") t.refuse(place["skip"], "documents cannot be skipped");
  const std::string query = prefix + (purpose == Purpose::authentication ? "auth_query." : "acl_query.");
  t.set(query + "collection", required(t, place["collection"]), place["collection"]);
  const Place filter = place["filter"];
  if (purpose == Purpose::authorization && filter["$or"] && filter.items().size() == 1) {
    std::size_t number = 0;
    for (const Place& one : filter["$or"].items())
      t.set(fmt::format("{}selector.{}", query, ++number), mongo_selector(t, one), one);
  } else {
    t.set(query + "selector", mongo_selector(t, filter), filter);
  }
  if (purpose == Purpose::authorization) return;
  t.set(query + "password_field",
        fmt::format("{},{}", t.text(place["password_hash_field"], "password_hash"),
                    t.text(place["salt_field"], "salt")),
        place["password_hash_field"]);
  t.set(query + "password_hash", hash_scheme(t, place["password_hash_algorithm"]), place);
  t.copy(place["is_superuser_field"], prefix + "super_query.super_field");
}

void translate_claims(Translator& t, const Place& claims, const std::string& prefix) {
  for (const Place& claim : claims.items()) {
    const bool is_pair = claims.is(hocon::Kind::list);
    const std::string name = is_pair ? required(t, claim["name"]) : claim.value->name;
    t.set(prefix + "verify_claims." + replace_all(name, ".", "%2E"),
          with_literal_percent(required(t, is_pair ? claim["value"] : claim)), claim);
  }
}

void translate_jwt(Translator& t, const Place& place, const std::string& prefix) {
  const bool uses_jwks = t.flag(place["use_jwks"], false);
  const bool uses_key = t.text(place["algorithm"]) == "public-key" && !uses_jwks;
  const bool uses_secret = !uses_jwks && !uses_key;
  const std::string url = uses_jwks ? required(t, place["endpoint"]) : "";
  const std::string key = uses_key ? required(t, place["public_key"]) : "";
  if (uses_secret) required(t, place["secret"]);
  // All three are written, so that two authenticators do not add up to one that accepts the keys of both.
  t.set(prefix + "jwks", url, place["endpoint"]);
  t.set(prefix + "pubkey", !uses_key || key.starts_with("-----") ? key : t.path(place["public_key"]),
        place["public_key"]);
  t.set(prefix + "secret", uses_secret ? t.secret(place["secret"]) : "", place["secret"]);
  t.copy(place["secret_base64_encoded"], prefix + "secret_base64");
  if (const Place seconds = place["refresh_interval"])
    t.set(prefix + "jwks.refresh_interval", t.text(seconds) + "s", seconds);
  if (url.starts_with("https://")) {
    translate_client_tls(t, place["ssl"], prefix + "ssl.");
  } else {
    t.accept(place["ssl"]);
  }
  t.ignore(place, "pool_size=8 headers.Accept=application/json headers.accept=application/json headers");
  t.set(prefix + "client_claims", "on", place);
  t.set(prefix + "on_bad_signature", "ignore", place);
  t.copy_each(place, prefix, "from acl_claim_name disconnect_after_expire");
  translate_claims(t, place["verify_claims"], prefix);
}

void write_backend(Translator& t, const Place& place, const std::string& name, Purpose purpose) {
  const std::string prefix = fmt::format("auth.{}.", name);
  const std::string_view kind = kind_of_backend(name);
  if (kind == "jwt") return translate_jwt(t, place, prefix);
  if (kind == "http") return translate_http(t, place, prefix, purpose);
  translate_connection(t, place, prefix, kind);
  if (kind == "mongo") return translate_mongo(t, place, prefix, purpose);
  const std::string use = prefix + (purpose == Purpose::authentication ? "auth" : "acl");
  if (kind == "redis") {
    t.set(prefix + "type", t.text(place["redis_type"], "single"), place["redis_type"]);
    t.set(prefix + "sentinel", t.text(place["sentinel"]), place["sentinel"]);
    t.set(use + "_cmd", with_literal_percent(required(t, place["cmd"])), place["cmd"]);
  } else {
    t.set(use + "_query", required(t, place["query"]), place["query"]);
  }
  if (purpose == Purpose::authentication)
    t.set(prefix + "password_hash", hash_scheme(t, place["password_hash_algorithm"]),
          place["password_hash_algorithm"]);
}

/// Chains share a backend only for the same authenticator, so that their headers or claims do not add up.
bool fits_backend(const Translator& t, const Place& place, const std::string& name, Purpose purpose) {
  const auto known = t.chains.authenticators.find(name);
  if (purpose == Purpose::authentication && known != t.chains.authenticators.end())
    return known->second == hocon::to_json(*place.value);
  Translator trial = t;
  write_backend(trial, place, name, purpose);
  return trial.conflicts() == t.conflicts();
}

}  // namespace

std::string backend_name(const std::string& type) {
  if (type == "postgresql") return "pgsql";
  if (type == "mongodb") return "mongo";
  return type == "http" || type == "mysql" || type == "redis" ? type : "";
}

std::string translate_backend(Translator& t, const Place& place, const std::string& kind, Purpose purpose) {
  std::vector<std::string> names = backends_of_kind(kind);
  // Disabled backends are numbered downwards, because saved settings may rely on the low numbers.
  const bool is_spare = (place.path + ".").starts_with(t.assumed_enabled + ".");
  if (is_spare) std::ranges::reverse(names);
  for (const std::string& name : names) {
    if (std::ranges::count(t.spare_backends, name) != 0) continue;
    if (!fits_backend(t, place, name, purpose)) continue;
    if (is_spare) t.spare_backends.push_back(name);
    write_backend(t, place, name, purpose);
    if (purpose == Purpose::authentication) t.chains.authenticators[name] = hocon::to_json(*place.value);
    return name;
  }
  t.refuse(place,
           fmt::format("it sets one key twice, or there are more than {} {} backends", names.size(), kind));
  return kind;
}

std::string hash_scheme(Translator& t, const Place& algorithm) {
  const bool is_word = algorithm.is(hocon::Kind::text);
  std::string name = t.text(is_word ? algorithm : algorithm["name"], "sha256");
  if (name == "bcrypt") {
    t.accept(algorithm["salt_rounds"]);
    return name;
  }
  if (name == "pbkdf2") {
    const std::string mac = required(t, algorithm["mac_fun"]);
    const std::map<std::string, std::string> digest_bytes = {
        {"md4", "16"}, {"md5", "16"}, {"sha224", "28"}, {"sha256", "32"}, {"sha384", "48"}, {"sha512", "64"}};
    return fmt::format(
        "pbkdf2,{},{},{}", mac, required(t, algorithm["iterations"]),
        t.text(algorithm["dk_length"], digest_bytes.contains(mac) ? digest_bytes.at(mac) : "20"));
  }
  const std::string position = t.text(algorithm["salt_position"], "prefix");
  if (position == "prefix") return "salt," + name;
  if (position == "suffix") return name + ",salt";
  if (position != "disable") t.refuse(algorithm["salt_position"], "expected prefix, suffix or disable");
  return name;
}

}  // namespace meshmq::config::emqx5
