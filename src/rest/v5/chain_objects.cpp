#include "rest/v5/chain_objects.hpp"

#include <fmt/format.h>
#include <algorithm>
#include "base/text.hpp"
#include "config/emqx5/translator.hpp"
#include "config/schema/numbered_backends.hpp"
#include "config/source/disabled_group.hpp"
#include "json/json.hpp"
#include "node/access/access_admin.hpp"
#include "node/access/inline_acl.hpp"
#include "rest/server/redaction.hpp"

namespace meshmq::rest::v5 {

namespace {

std::string emqx_backend_name(const std::string& backend) {
  if (backend == node::built_in_member) return "built_in_database";
  return backend == "pgsql" ? "postgresql" : backend == "mongo" ? "mongodb" : backend;
}

/// Of `salt,sha256`, `bcrypt` or `pbkdf2,sha256,4096,32`.
json::Value hash_algorithm(const std::string& scheme) {
  const std::vector<std::string> words = split_list(scheme);
  if (words.empty()) return json::Value::null();
  const auto number = [&](std::size_t i) {
    return json::parse_number(words[i]).value_or(json::Value::null());
  };
  if (words.size() == 4)
    return json::Value::object(
        {{"name", words[0]}, {"mac_fun", words[1]}, {"iterations", number(2)}, {"dk_length", number(3)}});
  const bool salt_first = words.front() == "salt";
  const std::string& name = salt_first ? words.back() : words.front();
  if (name == "bcrypt" || name == redacted) return json::Value::object({{"name", name}});
  return json::Value::object({{"name", name},
                              {"salt_position", words.size() == 1 ? "disable"
                                                : salt_first      ? "prefix"
                                                                  : "suffix"}});
}

json::Value typed_value(const admin::ConfigEntry& entry) {
  if (entry.type == "string") return entry.value;
  if (entry.value == "on" || entry.value == "true") return true;
  if (entry.value == "off" || entry.value == "false") return false;
  return json::parse_number(entry.value).value_or(entry.value);
}

/// Of `field=value,field=value`.
json::Value object_of_pairs(const std::string& pairs) {
  json::Value object = json::Value::object();
  for (const std::string& pair : split_list(pairs))
    object.set(pair.substr(0, pair.find('=')), pair.substr(pair.find('=') + 1));
  return object;
}

}  // namespace

std::string chain_id(Chain chain, const json::Value& object) {
  if (chain == Chain::authorization) return std::string(object["type"].text());
  const std::string_view backend = object["backend"].text();
  return fmt::format("{}{}{}", object["mechanism"].text(), backend.empty() ? "" : ":", backend);
}

ChainObjects::ChainObjects(admin::Context& context, bool for_viewer) : context_(context) {
  for (admin::ConfigEntry& entry : context.configuration->entries()) {
    if (for_viewer && is_hidden_from_viewers(entry, entry.value)) entry.value = redacted;
    if (!entry.value.empty()) entries_[entry.key] = entry;
  }
  // The zone's own keys override these.
  const broker::Config& zone = context.control.access().config().broker;
  entries_["allow_anonymous"].value = zone.allow_anonymous ? "true" : "false";
  entries_["acl_nomatch"].value = zone.acl_nomatch_allow || !zone.enable_acl ? "allow" : "deny";
  entries_["acl_deny_action"].value = zone.acl_deny_disconnect ? "disconnect" : "ignore";
}

std::string ChainObjects::value(const std::string& key) const {
  const auto found = entries_.find(key);
  return found == entries_.end() ? std::string() : found->second.value;
}

std::string ChainObjects::backend_of(Chain chain, std::string_view id) const {
  for (const std::string& backend : backends(chain)) {
    if (chain_id(chain, object_of(chain, backend)) == id) return backend;
  }
  return {};
}

const std::vector<std::string>& ChainObjects::configured_order(Chain chain) const {
  const broker::Config& zone = context_.control.access().config().broker;
  return chain == Chain::authentication ? zone.auth_order : zone.acl_order;
}

std::vector<std::string> ChainObjects::whole_order(Chain chain) const {
  node::AccessAdmin& access = context_.control.access();
  std::vector<std::string> order = configured_order(chain);
  for (std::string& name : order) name.erase(0, name.find_first_not_of('-'));
  std::vector<std::string> names;
  for (const node::AuthMember* member : in_order(access.chain().members(), order)) {
    if (member->name != node::hook_member || std::ranges::count(order, member->name) > 0)
      names.push_back(member->name);
  }
  const auto follows_file = [&](const std::string& name) {
    return access.config().access.strict_acl_order && node::is_after_file(order, name);
  };
  if (chain == Chain::authorization) names.insert(std::ranges::find_if(names, follows_file), "file");
  return names;
}

bool ChainObjects::is_enabled(Chain chain, const std::string& backend) const {
  if (backend == "file") return typed_value(entries_.at("enable_acl_file")).boolean();
  return !is_disabled_in_emqx5(backend) && std::ranges::count(configured_order(chain), "-" + backend) == 0;
}

bool ChainObjects::serves_other_zone(Chain chain, const std::string& backend) const {
  return context_.control.access().config().broker.in_any_zone([&](const broker::Config& zone) {
    const auto& order = chain == Chain::authentication ? zone.auth_order : zone.acl_order;
    return order != configured_order(chain) && std::ranges::count(order, backend) > 0;
  });
}

bool ChainObjects::takes_part(Chain chain, const std::string& backend) const {
  node::AccessAdmin& access = context_.control.access();
  const broker::Config& zone = access.config().broker;
  const bool authenticates = chain == Chain::authentication;
  if (backend == node::hook_member || (authenticates ? zone.bypass_auth : !zone.enable_acl)) return false;
  // EMQX has no such types.
  if (backend == broker::dynsec_member || config::kind_of_backend(backend) == "files") return false;
  if (backend == "file") return value("acl_file") != "none";
  if (!is_enabled(chain, backend) && serves_other_zone(chain, backend)) return false;
  const node::AuthMember& member =
      *std::ranges::find(access.chain().members(), backend, &node::AuthMember::name);
  if (!authenticates) return !member.gate || member.authorizes();
  if (member.gate) return !member.sources.empty();
  // A script that found the built-in authenticator would conclude that clients need a password.
  return is_enabled(chain, backend) ? !zone.allow_anonymous : access.config().access.require_password;
}

std::vector<std::string> ChainObjects::backends(Chain chain) const {
  std::vector<std::string> all = whole_order(chain);
  std::erase_if(all, [&](const std::string& name) { return !takes_part(chain, name); });
  std::vector<std::string> names;
  for (const std::string& name : all) {
    // Backends of one kind share an ID, which must mean the one that is in use.
    const auto replaces_it = [&](const std::string& other) {
      return config::kind_of_backend(other) == config::kind_of_backend(name) &&
             (is_enabled(chain, other) || other > name);
    };
    if (is_enabled(chain, name) || std::ranges::none_of(all, replaces_it)) names.push_back(name);
  }
  add_disabled_in_emqx5(chain, names);
  return names;
}

bool ChainObjects::is_disabled_in_emqx5(const std::string& backend) const {
  const auto found = entries_.find(fmt::format("auth.{}.enable", backend));
  return found != entries_.end() && found->second.source == config::disabled_origin &&
         found->second.value == "false";
}

void ChainObjects::add_disabled_in_emqx5(Chain chain, std::vector<std::string>& names) const {
  for (const char* kind : {"jwt", "http", "pgsql", "mysql", "redis", "mongo"}) {
    for (const std::string& name : config::backends_of_kind(kind)) {
      if (!is_disabled_in_emqx5(name) || std::ranges::count(names, kind, config::kind_of_backend) != 0)
        continue;
      const bool authorizes = std::ranges::any_of(entries_, [&](const auto& one) {
        return one.second.source == config::disabled_origin &&
               one.first.starts_with(fmt::format("auth.{}.acl_", name)) && !one.first.ends_with("claim_name");
      });
      if (authorizes == (chain == Chain::authorization)) names.push_back(name);
    }
  }
}

bool ChainObjects::serves_both(std::string_view backend) const {
  return std::ranges::count(backends(Chain::authentication), backend) > 0 &&
         std::ranges::count(backends(Chain::authorization), backend) > 0;
}

void ChainObjects::copy(json::Value& object, const std::string& prefix, std::string_view names) const {
  for (const std::string& name : config::emqx5::words_of(names)) {
    const auto found = entries_.find(prefix + name.substr(name.find('>') + 1));
    if (found != entries_.end()) object.set(name.substr(0, name.find('>')), typed_value(found->second));
  }
}

json::Value ChainObjects::below(const std::string& prefix) const {
  json::Value object = json::Value::object();
  for (const auto& [key, entry] : entries_) {
    if (key.starts_with(prefix)) object.set(key.substr(prefix.size()), entry.value);
  }
  return object;
}

void ChainObjects::add_tls(json::Value& object, const std::string& backend, bool enabled) const {
  if (!enabled) return;
  json::Value options = json::Value::object({{"enable", true}});
  copy(options, fmt::format("auth.{}.ssl.", backend),
       "verify cacertfile certfile keyfile server_name_indication");
  object.set("ssl", std::move(options));
}

void ChainObjects::add_http(json::Value& object, Chain chain, const std::string& backend) const {
  const std::string prefix = fmt::format("auth.{}.", backend);
  const std::string request = prefix + (chain == Chain::authentication ? "auth_req." : "acl_req.");
  copy(object, request, "url method");
  object.set("headers", below(request + "headers."));
  const std::string body = value(request + "body");
  object.set("body", body.empty() ? object_of_pairs(value(request + "params"))
                                  : json::parse_json(body).value_or(body));
  copy(object, prefix, "request_timeout>timeout connect_timeout pool_size");
  add_tls(object, backend, value(request + "url").starts_with("https:"));
}

void ChainObjects::add_jwt(json::Value& object, const std::string& backend) const {
  const std::string prefix = fmt::format("auth.{}.", backend);
  copy(object, prefix,
       "from secret secret_base64_encoded>secret_base64 public_key>pubkey endpoint>jwks acl_claim_name "
       "disconnect_after_expire");
  const std::string endpoint = value(prefix + "jwks");
  object.set("use_jwks", !endpoint.empty());
  if (endpoint.empty())
    object.set("algorithm", value(prefix + "pubkey").empty() ? "hmac-based" : "public-key");
  object.set("verify_claims", below(prefix + "verify_claims."));
  add_tls(object, backend, endpoint.starts_with("https:"));
}

void ChainObjects::add_database(json::Value& object, Chain chain, const std::string& backend) const {
  const std::string prefix = fmt::format("auth.{}.", backend);
  const std::string kind(config::kind_of_backend(backend));
  const std::string use = prefix + (chain == Chain::authentication ? "auth_" : "acl_");
  copy(object, prefix,
       "server servers database username password sentinel auth_source pool_size>pool query_timeout");
  copy(object, prefix, kind + "_type>type");
  copy(object, use, "query cmd collection>query.collection");
  if (kind == "mongo") object.set("filter", object_of_pairs(value(use + "query.selector")));
  if (chain == Chain::authentication)
    object.set("password_hash_algorithm",
               hash_algorithm(value((kind == "mongo" ? use + "query." : prefix) + "password_hash")));
  add_tls(object, backend, value(prefix + "ssl") == "on" || value(prefix + "ssl") == "true");
}

json::Value ChainObjects::object_of(Chain chain, const std::string& backend) const {
  const std::string kind(config::kind_of_backend(backend));
  json::Value object = json::Value::object({{"enable", is_enabled(chain, backend)}});
  if (chain == Chain::authentication) {
    object.set("mechanism", kind == "jwt" ? "jwt" : "password_based");
    if (kind != "jwt") object.set("backend", emqx_backend_name(kind));
    object.set("id", chain_id(chain, object));
    copy(object, fmt::format("auth.{}.", backend), "precondition");
  } else {
    object.set("type", emqx_backend_name(kind));
  }
  if (backend == "file") {
    if (!value("acl_file").starts_with(node::inline_acl_prefix))
      copy(object, "", value("acl_file").starts_with('{') ? "rules>acl_file" : "path>acl_file");
    if (const auto text = context_.configuration->acl_text().value_or(""); !text.empty())
      object.set("rules", text);
  } else if (kind == "http") {
    add_http(object, chain, backend);
  } else if (kind == "jwt") {
    add_jwt(object, backend);
  } else if (backend != node::built_in_member) {
    add_database(object, chain, backend);
  } else if (chain == Chain::authentication) {
    object.set("user_id_type", value("auth.mnesia.lookup") == "clientid" ? "clientid" : "username");
    object.set("password_hash_algorithm", hash_algorithm(value("auth.mnesia.import_hash")));
  } else {
    copy(object, "", "max_rules>acl_list_max_rules");
  }
  return object;
}

std::vector<json::Value> ChainObjects::list(Chain chain) const {
  std::vector<json::Value> objects;
  for (const std::string& backend : backends(chain)) objects.push_back(object_of(chain, backend));
  return objects;
}

json::Value ChainObjects::settings() const {
  json::Value cache = json::Value::object({{"excludes", json::Value::list()}});
  copy(cache, "", "enable>enable_acl_cache max_size>acl_cache_max_size ttl>acl_cache_ttl");
  return json::Value::object(
      {{"no_match", value("acl_nomatch")}, {"deny_action", value("acl_deny_action")}, {"cache", cache}});
}

}  // namespace meshmq::rest::v5
