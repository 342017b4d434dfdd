#include "config/source/emqx_backends.hpp"

#include <fmt/format.h>

#include <algorithm>

#include <fmt/ranges.h>
#include "base/text.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::config {

namespace {

constexpr std::string_view emqx_backends[] = {"http", "jwt", "pgsql", "mysql", "redis", "ldap", "mongo"};

/// The sample URLs of HTTP and the sample secret of JWT, which everybody knows, are not among them.
constexpr std::pair<std::string_view, std::string_view> shipped_values[] = {
    {"auth.pgsql.username", "root"},
    {"auth.pgsql.database", "mqtt"},
    {"auth.{pgsql,mysql}.auth_query", "select password from mqtt_user where username = '%u' limit 1"},
    {"auth.{pgsql,mysql}.super_query", "select is_superuser from mqtt_user where username = '%u' limit 1"},
    {"auth.{pgsql,mysql}.acl_query",
     "select allow, ipaddr, username, clientid, access, topic from mqtt_acl "
     "where ipaddr = '%a' or username = '%u' or username = '$all' or clientid = '%c'"},
    {"auth.{pgsql,mysql,mongo.auth_query}.password_hash", "sha256"},
    {"auth.redis.auth_cmd", "HMGET mqtt_user:%u password"},
    {"auth.redis.password_hash", "plain"},
    {"auth.redis.super_cmd", "HGET mqtt_user:%u is_superuser"},
    {"auth.redis.acl_cmd", "HGETALL mqtt_acl:%u"},
    {"auth.mongo.{auth_query,super_query,acl_query}.selector", "username=%u"},
    {"auth.mongo.acl_query.collection", "mqtt_acl"},
};

/// `pattern` is as in the schema.
bool any_set(std::span<const Setting> settings, std::string_view pattern,
             std::string_view value_begins = {}) {
  for (const std::string& key : expand(pattern)) {
    for (const Setting& one : settings) {
      if (matches(key, one.key) && !one.value.empty() && one.value.starts_with(value_begins)) return true;
    }
  }
  return false;
}

bool uses_tls(std::span<const Setting> settings, std::string_view backend) {
  if (backend == "http") return any_set(settings, "auth.http.*.url", "https:");
  const std::string key = fmt::format("auth.{}.ssl", backend);
  return any_set(settings, key, "on") || any_set(settings, key, "true");
}

/// Names of backends and `mnesia`, each once. Later plugins overrule the file there, so it stays last here.
std::vector<std::string> chain_members(std::string list) {
  std::replace(list.begin(), list.end(), ' ', ',');
  std::vector<std::string> members;
  for (std::string name : split_list(list)) {
    if (name == "postgres") name = "pgsql";
    if (name == "mongodb") name = "mongo";
    if (name.starts_with("emqx_auth_")) name.erase(0, name.rfind('_') + 1);
    if (name == "emqx_exhook") name = "exhook";
    const bool known = name == "mnesia" || name == "exhook" ||
                       std::count(std::begin(emqx_backends), std::end(emqx_backends), name) > 0;
    if (known && std::count(members.begin(), members.end(), name) == 0) members.push_back(name);
  }
  return members;
}

/// What an HTTP key of 4.0 to 4.2 stands for; empty if it is none.
std::vector<Setting> current_http_keys(const Setting& old) {
  constexpr std::string_view header = "auth.http.header.";
  std::vector<Setting> current;
  const auto add = [&](std::string key, std::string value) {
    current.push_back({std::move(key), std::move(value), old.origin, old.explicit_one});
  };
  for (const std::string& request : expand("auth.http.{auth_req,super_req,acl_req}")) {
    if (old.key == request) add(request + ".url", old.value);
    if (old.key == request + ".content_type")
      add(request + ".headers.content_type", "application/" + old.value);
    if (old.key.starts_with(header)) add(request + ".headers." + old.key.substr(header.size()), old.value);
  }
  // 0 is no limit there, and this is the longest here.
  const std::string time = old.value == "0" || old.value == "0s" ? "5m" : old.value;
  if (old.key == "auth.http.request.timeout") add("auth.http.timeout", time);
  if (old.key == "auth.http.request.connect_timeout") add("auth.http.connect_timeout", time);
  return current;
}

bool is_sample(const Setting& setting, std::span<const Setting> settings) {
  for (const std::string origin : {"http://127.0.0.1:80/", "http://127.0.0.1:8991/"}) {
    const bool fits =
        (setting.key == "auth.http.acl_req.url" && setting.value == origin + "mqtt/acl") ||
        (setting.key == "auth.http.super_req.url" && setting.value == origin + "mqtt/superuser");
    // A service that authenticates at the sample's address does run there.
    if (fits) return !any_set(settings, "auth.http.auth_req.url", origin);
  }
  const bool uses_sample_users = std::ranges::any_of(settings, [&](const Setting& one) {
    return one.key == fmt::format("auth.{}.auth_query", backend_of_key(setting.key)) &&
           one.value.find("mqtt_user") != std::string::npos;
  });
  if (!setting.key.ends_with(".acl_query") && (!setting.key.ends_with(".super_query") || uses_sample_users))
    return false;
  return std::ranges::any_of(shipped_values,
                             [&](const auto& shipped) { return shipped.second == setting.value; });
}

}  // namespace

std::string_view backend_of_key(std::string_view key) {
  for (const std::string_view name : emqx_backends) {
    if (key.starts_with(fmt::format("auth.{}.", name))) return name;
  }
  return {};
}

std::string_view backend_of_plugin(std::string_view plugin) {
  for (const std::string_view name : emqx_backends) {
    if (plugin == fmt::format("emqx_auth_{}", name)) return name;
  }
  return {};
}

bool sets_up(std::span<const Setting> settings, std::string_view backend) {
  if (backend == "http") return any_set(settings, "auth.http.{auth_req,acl_req}.url");
  if (backend == "exhook") return any_set(settings, "exhook.server.*.url");
  if (backend == "jwt") return any_set(settings, "auth.jwt.{secret,pubkey,jwks}");
  // A database with any key is asked, or keeps the node from starting.
  return any_set(settings, fmt::format("auth.{}.**", backend));
}

std::vector<Setting> implied_backend_settings(std::span<const Setting> settings) {
  std::vector<Setting> implied;
  const auto imply = [&](const std::string& key, const char* value) {
    if (!any_set(settings, key)) implied.push_back({key, value, "default of EMQ X 4.3"});
  };
  for (const std::string_view backend : emqx_backends) {
    if (uses_tls(settings, backend)) imply(fmt::format("auth.{}.ssl.verify", backend), "false");
  }
  for (const Setting& url : settings) {
    if (matches("exhook.server.*.url", url.key) && url.value.starts_with("https:"))
      imply(url.key.substr(0, url.key.rfind('.')) + ".ssl.verify", "false");
  }
  if (any_set(settings, "auth.jwt.verify_claims.*")) imply("auth.jwt.verify_claims", "off");
  return implied;
}

std::vector<Setting> implied_by_files(std::span<const Setting> settings) {
  std::vector<Setting> implied = implied_backend_settings(settings);
  if (any_set(settings, "auth.jwt.jwks", "https:") && !any_set(settings, "auth.jwt.ssl.**"))
    implied.push_back({"auth.jwt.ssl.verify", "false", "default of EMQ X 4.3"});
  for (const Setting& setting : settings) {
    if (!matches("bridge.mqtt.*.ssl", setting.key) || (setting.value != "on" && setting.value != "true"))
      continue;
    const std::string verify = setting.key.substr(0, setting.key.rfind('.')) + ".verify";
    if (!any_set(settings, verify)) implied.push_back({verify, "false", "default of EMQ X 4.3"});
  }
  return implied;
}

std::vector<std::string> leftover_samples(std::span<const Setting> settings) {
  std::vector<std::string> lines;
  for (const Setting& setting : settings) {
    if (!is_sample(setting, settings)) continue;
    lines.push_back(fmt::format(
        "{}: {} is EMQ X's sample. EMQ X ignored it when it failed; MeshMQ refuses the client. Remove the "
        "line unless {} exists",
        setting.origin, setting.key, setting.key.ends_with(".url") ? "that service" : "its table"));
  }
  return lines;
}

std::vector<Setting> with_current_http_keys(std::span<const Setting> settings) {
  std::vector<Setting> all;
  for (const Setting& setting : settings) {
    std::vector<Setting> current =
        setting.key.starts_with("auth.http.") ? current_http_keys(setting) : std::vector<Setting>();
    if (current.empty()) all.push_back(setting);
    for (Setting& one : current) {
      if (!any_set(settings, one.key)) all.push_back(std::move(one));
    }
  }
  return all;
}

std::vector<Setting> shipped_backend_settings(std::span<const Setting> settings) {
  std::vector<Setting> shipped;
  for (const auto& [pattern, value] : shipped_values) {
    for (const std::string& key : expand(pattern)) {
      if (sets_up(settings, backend_of_key(key)))
        shipped.push_back({key, std::string(value), "image of EMQ X 4.3"});
    }
  }
  return shipped;
}

void add_plugin_order(std::vector<Setting>& settings, std::span<const std::string> plugins) {
  for (const char* key : {"auth_order", "acl_order"}) {
    const auto given =
        std::find_if(settings.begin(), settings.end(), [&](const Setting& one) { return one.key == key; });
    auto members = chain_members(
        fmt::format("{},{}", given == settings.end() ? "" : given->value, fmt::join(plugins, ",")));
    std::erase_if(members,
                  [&](const std::string& name) { return name != "mnesia" && !sets_up(settings, name); });
    // A priority overrides the order of loading.
    if (any_set(settings, "exhook.hook_priority") && !any_set(settings, "exhook.hook_priority", "0"))
      std::erase(members, "exhook");
    const std::string order = members.empty() ? "none" : fmt::format("{}", fmt::join(members, ","));
    if (given != settings.end()) {
      given->value = order;
    } else if (members.size() > 1) {
      settings.push_back({key, order, "order of the loaded plugins"});
    }
  }
}

}  // namespace meshmq::config
