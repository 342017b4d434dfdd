// The chains of `authentication` and `authorization`, the built-in database and the ACL file.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/text.hpp"
#include "config/emqx5/sections.hpp"
#include "config/schema/numbered_backends.hpp"

namespace meshmq::config::emqx5 {

namespace {

constexpr std::string_view default_acl_path = "${EMQX_ETC_DIR}/acl.conf";
/// What the acl.conf of EMQX's packages means, without the rule at its end that allows everything else.
constexpr std::string_view default_acl_rules =
    R"({allow, {user, "dashboard"}, subscribe, ["$SYS/#"]}. )"
    R"({allow, {ipaddr, "127.0.0.1"}, pubsub, ["$SYS/#", "#"]}. )"
    R"({deny, all, subscribe, ["$SYS/#", {eq, "#"}, {eq, "+/#"}]}.)";

std::vector<Place> enabled_items(Translator& t, const Place& list) {
  std::vector<Place> items;
  if (list && list.value->is_scalar() && !list.value->text.empty()) t.refuse(list, "expected a list");
  for (const Place& item : list.items()) {
    if (t.flag(item["enable"], true) || item.path == t.assumed_enabled) {
      items.push_back(item);
    } else {
      t.accept(item);
    }
  }
  return items;
}

/// EMQX passes over a backend that fails. After the last one, MeshMQ lets the client retry instead.
void pass_over_failures(Translator& t, const std::vector<std::string>& order, const Place& cause) {
  for (std::size_t i = 0; i + 1 < order.size(); ++i) {
    if (order[i] != "mnesia" && order[i] != "file")
      t.set(fmt::format("auth.{}.on_error", order[i]), "ignore", cause);
  }
}

std::string chain_of(const Place& authenticator) {
  const std::vector<std::string> keys = words_of(replace_all(authenticator.path, ".", " "));
  return keys[0] == "listeners" ? fmt::format("{}:{}", keys[1], keys[2]) : std::string(global_chain);
}

void translate_built_in_users(Translator& t, const Place& place) {
  if (t.has("auth.mnesia.lookup"))
    return t.refuse(place, "there is one table of built-in users, so only one chain can use it");
  t.result().user_chain = chain_of(place);
  t.set("auth.mnesia.lookup", t.text(place["user_id_type"], "username"), place["user_id_type"]);
  t.set("auth.mnesia.require_password", "on", place);
  const std::string scheme = hash_scheme(t, place["password_hash_algorithm"]);
  t.set("auth.mnesia.import_hash", scheme, place["password_hash_algorithm"]);
  // A slow hash would make connecting far more expensive than it was.
  if (scheme != "bcrypt" && !scheme.starts_with("pbkdf2")) t.imply("auth.mnesia.password_hash", "sha256");
  const std::string shipped = "${EMQX_ETC_DIR}/auth-built-in-db-bootstrap.csv";
  const std::string file = t.path(place["bootstrap_file"], shipped);
  if (t.host.exists(file) || file != t.deployment.locate(shipped, t.host))
    t.set("auth.mnesia.bootstrap_file", file, place["bootstrap_file"]);
  t.copy(place["bootstrap_type"], "auth.mnesia.bootstrap_type");
}

/// Returns its name in auth_order; empty if it has none.
std::string translate_authenticator(Translator& t, const Place& place) {
  const std::string mechanism = t.text(place["mechanism"]);
  const std::string backend = t.text(place["backend"]);
  if (mechanism == "jwt") return translate_backend(t, place, "jwt", Purpose::authentication);
  if (mechanism == "password_based" && backend == "built_in_database") {
    translate_built_in_users(t, place);
    return "mnesia";
  }
  if (mechanism == "scram" && backend == "built_in_database") {
    t.result().scram_chain = chain_of(place);
    t.copy(place["iteration_count"], "auth.scram.iterations");
    t.accept(place["algorithm"]);
    return {};
  }
  const std::string kind = mechanism == "password_based" ? backend_name(backend) : "";
  if (!kind.empty()) return translate_backend(t, place, kind, Purpose::authentication);
  if (mechanism.empty() || (backend.empty() && mechanism == "password_based")) {
    t.refuse(place, "an authenticator needs a mechanism and a backend");
  } else {
    t.refuse(place, fmt::format("the authenticator {}{}{} cannot be translated{}", mechanism,
                                backend.empty() ? "" : ":", backend,
                                backend == "ldap" ? "; use the keys auth.ldap.*" : ""));
  }
  return {};
}

void translate_precondition(Translator& t, const Place& place, const std::string& backend) {
  const std::string expression(trim(replace_all(t.text(place), "\n", " ")));
  if (!expression.empty()) t.set(fmt::format("auth.{}.precondition", backend), expression, place);
}

/// `rules` holds the text of the file in an export. acl_file takes it if it begins with a rule.
std::string inline_rules(std::string_view text) {
  while (true) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\n"), text.size()));
    if (text.empty()) return "none";
    if (!text.starts_with('%')) return std::string(text.substr(0, text.find_last_not_of(" \t\n") + 1));
    text.remove_prefix(std::min(text.find('\n'), text.size()));
  }
}

void warn_of_other_placeholders(Translator& t, const Place& source, const std::string& rules) {
  for (const char* text : {"/%u", "/%c", "\"%u", "\"%c"}) {
    if (rules.find(text) != std::string::npos)
      t.warn(source, "%u and %c in ACL topics are replaced by the user name and client ID, unlike in EMQX 5");
  }
  if (rules.find("${zone}") != std::string::npos)
    t.warn(source, "${zone} in ACL topics is MeshMQ's name of the zone: `external` instead of `default`");
}

/// `source` is unset if there is no list of sources.
void translate_acl_file(Translator& t, const Place& source) {
  warn_of_other_placeholders(t, source["rules"], t.text(source["rules"]));
  if (source["rules"])
    return t.set("acl_file", inline_rules(plain_text(t.text(source["rules"]))), source["rules"]);
  const std::string file = t.path(source["path"], default_acl_path);
  warn_of_other_placeholders(t, {.path = "acl_file", .origin = file},
                             plain_text(t.host.read(file).value_or("")));
  if (t.host.exists(file) || file != t.deployment.locate(std::string(default_acl_path), t.host))
    return t.set("acl_file", file, source["path"]);
  if (source) t.warn(source["path"], file + " does not exist, so the default rules of EMQX apply");
  // The last rule is left out where it changes nothing, so that MeshMQ's own acl_nomatch keeps its effect.
  const bool matters = t.text(t.root["authorization.no_match"]) == "deny" || has_hook_servers(t);
  const std::string rules = fmt::format("{}{}", default_acl_rules, matters || source ? " {allow, all}." : "");
  if (source) return t.set("acl_file", rules, source);
  t.imply("acl_file", rules);
}

void translate_sources(Translator& t, const Place& sources) {
  std::vector<std::string> order;
  for (const Place& source : enabled_items(t, sources)) {
    const std::string type = t.text(source["type"]);
    const std::string name = type == "built_in_database" ? "mnesia"
                             : type == "file"            ? type
                                                         : backend_name(type);
    if (name.empty() || std::ranges::count(order, name, kind_of_backend) > 0) {
      t.refuse(source, name.empty() ? fmt::format("a source of type '{}' cannot be translated", type)
                                    : "each type of source may appear once");
      continue;
    }
    order.push_back(name);
    if (name == "file") {
      translate_acl_file(t, source);
    } else if (name == "mnesia") {
      t.copy(source["max_rules"], "acl_list_max_rules");
    } else {
      order.back() = translate_backend(t, source, name, Purpose::authorization);
    }
  }
  if (!t.has("acl_file")) t.set("acl_file", "none", sources);
  if (!order.empty()) t.set("acl_order", fmt::format("{}", fmt::join(order, ", ")), sources);
  if (t.flag(t.root["authorization.ignore_backend_failures"], true)) pass_over_failures(t, order, sources);
}

void translate_authorization(Translator& t, const Place& place) {
  if (place["sources"]) {
    translate_sources(t, place["sources"]);
  } else {
    translate_acl_file(t, place["sources"]);
  }
  t.imply("acl_order_strict", "on");
  t.imply("acl_refresh_on_subscribe", "on");
  t.imply("acl_check_superuser_will", "off");
  t.imply("acl_deny_will_action", "ignore");
  t.copy_each(place, "", "no_match>acl_nomatch deny_action>acl_deny_action cache.ttl>acl_cache_ttl");
  t.copy(place["cache.max_size"], "acl_cache_max_size");
  t.accept(place["cache.enable"]);
  // The cache cannot leave out single topics.
  if (!t.text(place["cache.excludes"]).empty()) {
    t.set("enable_acl_cache", "off", place["cache.excludes"]);
  } else {
    t.copy(place["cache.enable"], "enable_acl_cache");
  }
  if (t.flag(place["include_mountpoint"], false))
    t.refuse(place["include_mountpoint"], "the ACL sees topics without the mountpoint");
  t.ignore(place, "node_cache");
  t.accept(place["ignore_backend_failures"]);
}

}  // namespace

void write_auth_orders(Translator& t) {
  std::vector<std::string> all = words_of("mnesia jwt http pgsql mysql redis mongo");
  for (const auto& [name, json] : t.chains.authenticators) {
    if (std::ranges::count(all, name) == 0) all.push_back(name);
  }
  for (const auto& [prefix, chain] : t.chains.orders) {
    std::vector<std::string> order = chain.backends;
    for (const std::string& name : all) {
      if (std::ranges::count(order, name) == 0) order.push_back("-" + name);
    }
    t.set(prefix + "auth_order", fmt::format("{}", fmt::join(order, ", ")), chain.cause);
  }
}

bool translate_authenticators(Translator& t, const Place& chain, const std::string& prefix) {
  const std::vector<Place> authenticators = enabled_items(t, chain);
  if (authenticators.empty()) return false;
  std::vector<std::string> order;
  for (const Place& authenticator : authenticators) {
    std::string name = translate_authenticator(t, authenticator);
    if (name.empty()) continue;
    translate_precondition(t, authenticator["precondition"], name);
    order.push_back(std::move(name));
  }
  pass_over_failures(t, order, chain);
  t.chains.orders[prefix] = {std::move(order), chain};
  // A listener's backends must not be asked about the clients of other listeners.
  t.chains.orders.try_emplace("", Chains::Order{.cause = chain});
  if (!t.has(prefix + "allow_anonymous")) t.set(prefix + "allow_anonymous", "false", chain);
  t.imply("auth.cache.ttl", "0");
  t.imply("auth.cache.negative_ttl", "0");
  return true;
}

void translate_access(Translator& t) {
  const bool authenticates = translate_authenticators(t, t.root["authentication"], "");
  translate_authorization(t, t.root["authorization"]);
  t.copy(t.root["banned.bootstrap_file"], "banned.bootstrap_file");
  // Many files keep this key of EMQ X 4. It is refused if ignoring it would open access.
  const Place anonymous = t.root["allow_anonymous"];
  if (anonymous && !authenticates && t.text(anonymous) != "true") {
    t.refuse(anonymous,
             "EMQX 5 ignores this key and accepts all clients; add an authenticator or remove the key");
  } else if (anonymous) {
    t.warn(anonymous, "ignored, as in EMQX 5");
  }
}

}  // namespace meshmq::config::emqx5
