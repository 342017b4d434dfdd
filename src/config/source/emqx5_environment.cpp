#include "config/source/emqx5_environment.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::config {

namespace {

using KeyPair = std::pair<std::string_view, std::string_view>;

/// EMQX 5's key and MeshMQ's, where the values mean the same.
constexpr KeyPair renamed_in_emqx5[] = {
    {"dashboard.default_username", "dashboard.default_user.login"},
    {"dashboard.default_password", "dashboard.default_user.password"},
    {"dashboard.token_expired_time", "dashboard.token_lifetime"},
    {"authorization.no_match", "acl_nomatch"},
    {"authorization.deny_action", "acl_deny_action"},
    {"authorization.cache.ttl", "acl_cache_ttl"},
    {"authorization.cache.max_size", "acl_cache_max_size"},
    {"mqtt.use_username_as_clientid", "zone.external.use_username_as_clientid"},
    {"cluster.dns.record_type", "cluster.dns.type"},
    {"cluster.etcd.ssl_options.cacertfile", "cluster.etcd.ssl.cacertfile"},
    {"cluster.etcd.ssl_options.certfile", "cluster.etcd.ssl.certfile"},
    {"cluster.etcd.ssl_options.keyfile", "cluster.etcd.ssl.keyfile"},
};
/// The same, where true and false become on and off.
constexpr KeyPair flags_of_emqx5[] = {
    {"authorization.cache.enable", "enable_acl_cache"},
    {"prometheus.enable_basic_auth", "prometheus.auth"},
    {"flapping_detect.enable", "zone.external.enable_flapping_detect"},
    {"cluster.autoheal", "cluster.autoheal"},
};

/// Keys that restrict access or form the cluster, and all keys below them. None is a key of EMQ X 4, and
/// Kubernetes' service variables (EMQX_LISTENERS_PORT) have no `__`.
constexpr std::string_view guarded_in_emqx5[] = {
    "listeners",
    "authentication",
    "authorization",
    "zones",
    "psk_authentication",
    "banned",
    "flapping_detect",
    "exhook.servers",
    "dashboard.listeners",
    "dashboard.default_password",
    "mqtt.peer_cert_as_username",
    "mqtt.peer_cert_as_clientid",
    "mqtt.clientid_override",
    "mqtt.client_attrs_init",
    "cluster.core_nodes",
    "cluster.links",
    "cluster.etcd.ssl_options",
};

/// An authenticator with only these asks for a login as a built-in user. allow_anonymous = false, which the
/// rules for EMQ X 4 set for any authenticator, does that.
constexpr KeyPair built_in_login[] = {
    {"authentication.*.mechanism", "password_based"},
    {"authentication.*.backend", "built_in_database"},
    {"authentication.*.enable", "true"},
    {"authentication.*.user_id_type", ""},
    {"authentication.*.password_hash_algorithm", ""},
    {"authentication.*.password_hash_algorithm.*", ""},
};

std::string unquoted(std::string_view text) {
  const bool quoted = text.size() >= 2 && text.front() == '"' && text.back() == '"';
  return std::string(quoted ? text.substr(1, text.size() - 2) : text);
}

/// `[a, "b"]` or `a,b`
std::vector<std::string> hocon_list(std::string_view text) {
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  std::vector<std::string> items = split_list(text);
  for (std::string& item : items) item = unquoted(item);
  return items;
}

bool is_at_or_below(std::string_view key, std::string_view group) {
  return key.starts_with(group) && (key.size() == group.size() || key[group.size()] == '.');
}

std::string flag_word(const std::string& value) {
  return value == "true" ? "on" : value == "false" ? "off" : value;
}

/// `listeners.tcp.default` of a key at or below it.
std::string emqx5_listener_of(const std::string& key) {
  const std::size_t kind_end = key.find('.', key.find('.') + 1);
  return key.substr(0, kind_end == std::string::npos ? kind_end : key.find('.', kind_end + 1));
}

bool disables_listener(std::string_view key, std::string_view value) {
  if (matches("listeners.*.*", key)) return value == "marked_for_deletion";
  return value == "false" && (matches("listeners.*.*.enable", key) || matches("listeners.*.*.enabled", key));
}

class Emqx5Reader {
 public:
  Emqx5Settings run(std::span<const Setting> settings) {
    for (const Setting& setting : settings) {
      if (disables_listener(setting.key, unquoted(setting.value)))
        disabled_.insert(emqx5_listener_of(setting.key));
    }
    for (const Setting& setting : settings) {
      origin_ = setting.origin;
      const std::string value = unquoted(setting.value);
      if (take(setting.key, value)) continue;
      if (is_unsupported(setting.key, value)) result_.unsupported.push_back(setting.origin);
      result_.rest.push_back(setting);
    }
    add_k8s_suffix(settings);
    return std::move(result_);
  }

 private:
  bool take(const std::string& key, const std::string& value) {
    // A secret that EMQX reads from a file.
    if (value.starts_with("file://")) return false;
    for (const auto& [theirs, ours] : renamed_in_emqx5) {
      if (key == theirs) return set(ours, value);
    }
    for (const auto& [theirs, ours] : flags_of_emqx5) {
      if (key == theirs && flag_word(value) != value) return set(ours, flag_word(value));
    }
    if (key == "cluster.discovery_strategy") return take_discovery(value);
    if (key == "cluster.static.seeds" && (value.starts_with('[') || value.find('"') != std::string::npos))
      return set(key, fmt::format("{}", fmt::join(hocon_list(value), ",")));
    if (key == "dashboard.listeners.http.bind")
      return set("dashboard.listener.http", value == "0" ? "" : value);
    if (key == "dashboard.listeners.https.bind") return value == "0";
    return key.starts_with("listeners.") && take_listener(key, value);
  }

  bool take_discovery(const std::string& strategy) {
    return set("cluster.discovery", strategy == "singleton" ? "manual" : strategy);
  }

  /// EMQX 5 has a default for it.
  void add_k8s_suffix(std::span<const Setting> settings) {
    const auto strategy =
        std::ranges::find(settings, std::string("cluster.discovery_strategy"), &Setting::key);
    if (strategy == settings.end() || unquoted(strategy->value) != "k8s") return;
    origin_ = strategy->origin;
    if (std::ranges::count(settings, std::string("cluster.k8s.suffix"), &Setting::key) == 0)
      set("cluster.k8s.suffix", "pod.local");
  }

  /// The default listeners without TLS are `external` here. MeshMQ opens none of the others by itself.
  bool take_listener(const std::string& key, const std::string& value) {
    const std::string listener = emqx5_listener_of(key);
    const std::string option = key.substr(std::min(listener.size() + 1, key.size()));
    const std::string_view kind = name_in("listeners.*", key);
    const std::string ours = fmt::format("listener.{}.external", kind);
    if (disabled_.contains(listener)) {
      const bool exists_here = listener.ends_with(".default") && find_key(ours) != nullptr;
      return !exists_here || !disables_listener(key, value) || set(ours, "");
    }
    if (listener != "listeners.tcp.default" && listener != "listeners.ws.default") return false;
    if (option == "enable" || option == "enabled" || option == "enable_authn") return value == "true";
    if (option == "bind") return set(ours, value);
    if (option == "mountpoint") return set(ours + ".mountpoint", value);
    if (option == "proxy_protocol") return set(ours + ".proxy_protocol", flag_word(value));
    if (option == "max_connections") return value == "infinity" || set(ours + ".max_connections", value);
    if (option != "access_rules") return option == "acceptors";
    std::size_t number = 0;
    for (const std::string& rule : hocon_list(value)) set(fmt::format("{}.access.{}", ours, ++number), rule);
    return true;
  }

  static bool is_unsupported(std::string_view key, std::string_view value) {
    const auto is_built_in = [&](const KeyPair& row) {
      return matches(row.first, key) && (row.second.empty() || row.second == value);
    };
    return std::ranges::none_of(built_in_login, is_built_in) &&
           std::ranges::any_of(guarded_in_emqx5,
                               [&](std::string_view group) { return is_at_or_below(key, group); });
  }

  bool set(std::string_view key, std::string value) {
    result_.applied.push_back({.key = std::string(key),
                               .value = std::move(value),
                               .origin = origin_,
                               .keeps_default_listener = key != "listener.tcp.external"});
    return true;
  }

  Emqx5Settings result_;
  std::set<std::string> disabled_;
  std::string origin_;
};

}  // namespace

Emqx5Settings take_emqx5_settings(std::span<const Setting> settings) {
  return Emqx5Reader().run(settings);
}

}  // namespace meshmq::config
