#include "config/source/emqx_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "config/contract/value.hpp"
#include "config/schema/schema.hpp"
#include "config/source/emqx_backends.hpp"

namespace meshmq::config {

namespace {

/// Keys of the plugins that 4.3 ships, by their beginning.
constexpr std::pair<std::string_view, std::string_view> keys_of_plugins[] = {
    {"coap.", "emqx_coap"},         {"lwm2m.", "emqx_lwm2m"}, {"mqtt.sn.", "emqx_sn"},
    {"exproto.", "emqx_exproto"},   {"stomp.", "emqx_stomp"}, {"lua_hook.", "emqx_lua_hook"},
    {"psk.file.", "emqx_psk_file"},
};

/// Plugins that do not control access, or whose users are imported from an export. Any other plugin may
/// control access.
constexpr std::string_view plugins_without_say[] = {
    "emqx_management", "emqx_dashboard",   "emqx_retainer",      "emqx_prometheus",    "emqx_modules",
    "emqx_recon",      "emqx_reloader",    "emqx_telemetry",     "emqx_rule_engine",   "emqx_bridge_mqtt",
    "emqx_web_hook",   "emqx_lua_hook",    "emqx_coap",          "emqx_lwm2m",         "emqx_sn",
    "emqx_stomp",      "emqx_exproto",     "emqx_psk_file",      "emqx_sasl",          "emqx_delayed_publish",
    "emqx_statsd",     "emqx_auth_mnesia", "emqx_auth_clientid", "emqx_auth_username",
};

/// Keys that restrict access, each with a safe value for when the original cannot be translated. Empty: the
/// listener, or all listeners of the zone, deny all clients.
struct GuardingKey {
  std::string_view key;
  std::string_view lockout;
};
constexpr GuardingKey guarding_keys[] = {
    {"allow_anonymous", "false"},
    {"acl_nomatch", "deny"},
    {"acl_deny_action", "disconnect"},
    {"zone.*.allow_anonymous", "false"},
    {"zone.*.acl_nomatch", "deny"},
    {"zone.*.acl_deny_action", "disconnect"},
    {"zone.*.enable_acl", "on"},
    {"zone.*.enable_ban", "on"},
    {"zone.*.bypass_auth_plugins", "false"},
    {"zone.*.use_username_as_clientid", "true"},
    {"zone.*.mountpoint", ""},
    {"listener.*.*.access.*", "deny all"},
    {"listener.*.*.verify", "verify_peer"},
    {"listener.*.*.fail_if_no_peer_cert", "true"},
    {"listener.*.*.check_origin_enable", "true"},
    {"listener.*.*.allow_origin_absence", "false"},
    {"listener.*.*.peer_cert_as_username", ""},
    {"listener.*.*.peer_cert_as_clientid", ""},
    {"listener.*.*.proxy_protocol", ""},
    {"listener.*.*.zone", ""},
    {"listener.*.*", "127.0.0.1:0"},
    {"dashboard.listener.*", "127.0.0.1:18083"},
    {"management.listener.*", "127.0.0.1:8081"},
};

constexpr std::string_view zone_of_listeners = "external";

template <class Table>
auto row_of(const Table& table, std::string_view key) {
  return std::find_if(std::begin(table), std::end(table),
                      [&](const auto& row) { return matches(row.key, key); });
}

/// Keys of plugins that others have made. Users of the plugins named here come with an export.
bool may_decide(std::string_view key) {
  if (key.starts_with("exhook.")) return true;
  return key.starts_with("auth") && !key.starts_with("auth.mnesia.") && !key.starts_with("auth.user.") &&
         !key.starts_with("auth.client.");
}

/// `listener.ssl.external` of a key below it, `zone.external` likewise.
std::string owner_of(const std::string& key) {
  const std::size_t first = key.find('.');
  const std::size_t second = key.find('.', first + 1);
  return key.substr(0, key.starts_with("zone.") ? second : key.find('.', second + 1));
}

class Taking {
 public:
  explicit Taking(std::span<const Setting> settings) {
    for (const Setting& setting : settings) there_[setting.key] = &setting;
    for (const Setting& setting : settings) take(setting);
  }

  EmqxSettings finish(std::span<const std::string> plugins) {
    for (const std::string& plugin : plugins) {
      if (const std::string_view backend = backend_of_plugin(plugin); !backend.empty()) {
        backends_.insert(backend);
      } else if (plugin == "emqx_exhook") {
        if (!sets_up(result_.taken, "exhook"))
          deciding_.emplace("emqx_exhook (whose settings were not found)");
      } else if (std::count(std::begin(plugins_without_say), std::end(plugins_without_say), plugin) == 0) {
        deciding_.insert(plugin);
      }
    }
    for (const std::string_view backend : backends_) {
      if (!sets_up(result_.taken, backend))
        deciding_.insert(fmt::format("emqx_auth_{} (whose settings were not found)", backend));
    }
    add_plugin_order(result_.taken, plugins);
    deny_for_plugins();
    take_psk();
    for (const std::string& zone : zones_to_deny_) deny_zone(zone);
    for (const std::string& listener : listeners_to_deny_)
      result_.taken.push_back({listener + ".access.0", "deny all", "a restriction that MeshMQ cannot apply"});
    std::stable_partition(result_.left_out.begin(), result_.left_out.end(),
                          [](const LeftOut& one) { return one.why != nothing_here; });
    return std::move(result_);
  }

 private:
  static constexpr std::string_view nothing_here = "does not apply to MeshMQ";

  void take(const Setting& setting) {
    if (const std::string_view backend = backend_of_key(setting.key); !backend.empty())
      backends_.insert(backend);
    // These are of EMQX 5, where they mean something else. Only its translation may enable the login.
    const bool is_sso = setting.key.starts_with("dashboard.sso.");
    if (const Key* key = is_sso ? nullptr : find_key(setting.key)) return take(*key, setting);
    const auto foreign = row_of(foreign_keys(), setting.key);
    if (foreign != foreign_keys().end()) return leave_out(*foreign, setting);
    const auto plugin = std::find_if(std::begin(keys_of_plugins), std::end(keys_of_plugins),
                                     [&](const auto& one) { return setting.key.starts_with(one.first); });
    if (plugin == std::end(keys_of_plugins)) {
      if (may_decide(setting.key)) deciding_.emplace(setting.key);
      return left_out(setting, "is not a known EMQ X 4.3 key");
    }
    if (plugin->second == "emqx_psk_file") return;
    left_out(setting, fmt::format("belongs to the plugin {}, which is not supported", plugin->second));
  }

  void take(const Key& key, Setting setting) {
    const auto value = parse_value(key.type, setting.value, key.range, key.words);
    if (value) return result_.taken.push_back(std::move(setting));
    if (!backend_of_key(setting.key).empty() || setting.key.starts_with("exhook."))
      return keep_wrong(std::move(setting), value.error().message);
    const auto* const entry_point = row_of(guarding_keys, setting.key);
    if (entry_point == std::end(guarding_keys))
      return left_out(setting, "is omitted: expected " + value.error().message);
    const std::string expected = fmt::format("{}: {} = {}: expected {}", setting.origin, setting.key,
                                             setting.value, value.error().message);
    if (!entry_point->lockout.empty()) {
      result_.lockout.push_back(
          fmt::format("{}; until this is fixed, {} denies access", expected, entry_point->lockout));
      setting.value = entry_point->lockout;
      return result_.taken.push_back(std::move(setting));
    }
    result_.lockout.push_back(
        fmt::format("{}; until this is fixed, {} refuses all clients", expected, owner_of(setting.key)));
    (setting.key.starts_with("zone.") ? zones_to_deny_ : listeners_to_deny_).insert(owner_of(setting.key));
  }

  /// Without the key a backend might be asked less, or without TLS.
  void keep_wrong(Setting setting, std::string_view expected) {
    if (setting.value.empty()) return;
    result_.lockout.push_back(
        fmt::format("{}: {} = {}: expected {}; the node does not start until this is fixed", setting.origin,
                    setting.key, setting.value, expected));
    result_.taken.push_back(std::move(setting));
  }

  void leave_out(const ForeignKey& key, const Setting& setting) {
    if (!key.same.empty() && setting.value == key.same) return;
    if (!key.refuse_others)
      return left_out(setting,
                      key.reason == ForeignKey::Reason::not_here ? nothing_here : "is not supported yet");
    result_.lockout.push_back(
        fmt::format("{}: {} = {} is not supported, so the clients that it blocks would be accepted: block "
                    "them by other means, such as a firewall",
                    setting.origin, setting.key, setting.value));
  }

  void left_out(const Setting& setting, std::string_view why) {
    result_.left_out.push_back({setting, std::string(why)});
  }

  std::string value_of(const std::string& key) const {
    const auto found = there_.find(key);
    return found == there_.end() ? std::string() : found->second->value;
  }

  /// A zone that asked no plugin there goes on as it was.
  void deny_for_plugins() {
    if (deciding_.empty()) return;
    std::string names;
    for (const std::string& plugin : deciding_) names += (names.empty() ? "" : ", ") + plugin;
    const std::string why = fmt::format(
        "{} controlled authentication or authorization and cannot be carried over: allow_anonymous = false "
        "accepts only the users defined by `meshmq_ctl user add` or auth.user.1.username",
        names);
    result_.lockout.insert(result_.lockout.begin(), why);
    for (Setting& setting : result_.taken) {
      const bool bypasses_auth = value_of(owner_of(setting.key) + ".bypass_auth_plugins") == "true";
      if (setting.key.ends_with("allow_anonymous") && !bypasses_auth) setting.value = "false";
    }
    std::erase_if(result_.taken, [](const Setting& setting) { return setting.key == "allow_anonymous"; });
    result_.taken.push_back({"allow_anonymous", "false", names, true});
  }

  /// In EMQ X, one file has the keys of all listeners with psk_ciphers, and clients without a key are
  /// refused.
  void take_psk() {
    const std::string path = value_of("psk.file.path");
    bool used = path.empty();
    for (const auto& [key, setting] : there_) {
      if (!matches("listener.*.*.psk_ciphers", key)) continue;
      const std::string listener = owner_of(key);
      if (there_.contains(listener + ".psk_file")) continue;
      if (path.empty()) {
        result_.lockout.push_back(
            fmt::format("{}: {} requires pre-shared keys: {} refuses all clients until {}.psk_file is set",
                        setting->origin, key, listener, listener));
        listeners_to_deny_.insert(listener);
        continue;
      }
      const std::string& origin = there_.at("psk.file.path")->origin;
      result_.taken.push_back({listener + ".psk_file", path, origin, setting->explicit_one});
      result_.taken.push_back({listener + ".psk_keys", "text", origin, setting->explicit_one});
      used = true;
    }
    if (!used) left_out(*there_.at("psk.file.path"), "has no effect without a listener that has psk_ciphers");
  }

  void deny_zone(const std::string& zone) {
    for (const Setting& setting : result_.taken) {
      if (!matches("listener.*.*", setting.key)) continue;
      const std::string named = value_of(setting.key + ".zone");
      if (zone == "zone." + (named.empty() ? std::string(zone_of_listeners) : named))
        listeners_to_deny_.insert(setting.key);
    }
  }

  EmqxSettings result_;
  std::map<std::string, const Setting*> there_;
  std::set<std::string> deciding_;  ///< plugins
  std::set<std::string_view> backends_;
  std::set<std::string> zones_to_deny_;
  std::set<std::string> listeners_to_deny_;
};

/// Names and values of variables that are no keys.
struct Image {
  std::string name;
  std::string host;
  std::vector<std::string> plugins;
  std::set<std::string> emptied;  ///< keys whose variables take the image's value away

  std::vector<Setting> fallbacks(std::span<const Setting> settings) const {
    std::vector<Setting> all = implied_backend_settings(settings);
    for (Setting& shipped : shipped_backend_settings(settings)) {
      if (!emptied.contains(shipped.key)) all.push_back(std::move(shipped));
    }
    return all;
  }
};

/// `emqx_recon,emqx_auth_http`, with any separators.
std::vector<std::string> names_in(std::string_view text) {
  std::vector<std::string> names(1);
  for (const char c : text) {
    const bool letter =
        c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    if (letter) {
      names.back() += c;
    } else if (!names.back().empty()) {
      names.emplace_back();
    }
  }
  if (names.back().empty()) names.pop_back();
  return names;
}

/// False: the variable is another one.
bool take_image_word(std::string_view name, const std::string& value, Image& image) {
  if (name == "NAME") {
    image.name = value;
  } else if (name == "HOST") {
    image.host = value;
  } else if (name == "LOADED_PLUGINS") {
    image.plugins = names_in(value);
  } else {
    return name == "LOADED_MODULES" || name == "HOME" || name == "VERSION";
  }
  return true;
}

}  // namespace

std::string key_of_words(std::string_view words) {
  std::string key;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words.substr(i, 2) == "__") {
      key += '.';
      ++i;
    } else {
      key += words[i] >= 'A' && words[i] <= 'Z' ? static_cast<char>(words[i] - 'A' + 'a') : words[i];
    }
  }
  return key;
}

EmqxSettings take_emqx_settings(std::span<const Setting> settings, std::span<const std::string> plugins) {
  const std::vector<Setting> current = with_current_http_keys(settings);
  return Taking(current).finish(plugins);
}

Source read_emqx_environment(std::span<const std::pair<std::string, std::string>> variables) {
  constexpr std::string_view prefix = "EMQX_";
  std::vector<Setting> settings;
  Image image;
  for (const auto& [name, value] : variables) {
    if (!name.starts_with(prefix)) continue;
    const std::string_view words = std::string_view(name).substr(prefix.size());
    if (value.empty()) image.emptied.insert(key_of_words(words));
    if (value.empty() || take_image_word(words, value, image)) continue;
    std::string key = words == "NODE_NAME"     ? "node.name"
                      : words == "NODE_COOKIE" ? "node.cookie"
                                               : key_of_words(words);
    settings.push_back({std::move(key), value, "environment " + name, true});
  }
  const auto names_node = [](const Setting& setting) { return setting.key == "node.name"; };
  if (!image.name.empty() && !image.host.empty() &&
      std::none_of(settings.begin(), settings.end(), names_node))
    settings.push_back(
        {"node.name", image.name + "@" + image.host, "environment EMQX_NAME, EMQX_HOST", true});
  EmqxSettings found = take_emqx_settings(settings, image.plugins);
  Source source;
  source.settings = std::move(found.taken);
  source.backend_fallbacks = image.fallbacks(source.settings);
  for (Setting& setting : source.settings) setting.explicit_one = true;
  for (std::string& line : found.lockout)
    source.warnings.push_back("!!!! environment EMQX_...: " + std::move(line));
  std::string names;
  for (const LeftOut& one : found.left_out) {
    const std::string_view name =
        std::string_view(one.setting.origin).substr(std::string_view("environment ").size());
    names.append(names.empty() ? "" : ", ").append(name);
  }
  if (!names.empty()) source.warnings.push_back("environment: ignored variables: " + names);
  return source;
}

bool has_blocks(std::string_view text) {
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = trim(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.starts_with('#') || line.starts_with("//") || line.starts_with("include")) continue;
    const std::string_view key = line.substr(0, line.find('='));
    if (key.find_first_of("{}") != std::string_view::npos || line.ends_with('{') || line.ends_with('['))
      return true;
  }
  return false;
}

}  // namespace meshmq::config
