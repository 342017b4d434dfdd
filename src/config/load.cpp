#include "config/load.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "base/printable.hpp"
#include "config/queue_settings.hpp"
#include "config/rules/collector.hpp"
#include "config/schema/backend_placeholders.hpp"
#include "config/schema/chain_order.hpp"
#include "config/schema/numbered_backends.hpp"
#include "config/schema/schema.hpp"
#include "config/secret_findings.hpp"
#include "config/source/nearest.hpp"
#include "config/source/source.hpp"
#include "topic/placeholders.hpp"

namespace meshmq::config {

namespace {

/// The zone of listeners that name none.
constexpr std::string_view zone_default = "external";

template <class Table>
auto find_pattern(const Table& table, std::string_view key) -> decltype(table.data()) {
  const auto it =
      std::find_if(table.begin(), table.end(), [&](const auto& row) { return matches(row.key, key); });
  return it == table.end() ? nullptr : &*it;
}

/// Whether a key without name of a zone counts in all of them.
bool counts_in_zones(std::string_view key) {
  constexpr std::string_view keys_of_access[] = {"allow_anonymous",     "acl_nomatch", "acl_deny_action",
                                                 "auth_order",          "acl_order",   "acl_filter_delivery",
                                                 "acl_deny_will_action"};
  return key.starts_with("zone.") || key.starts_with("mqtt.") ||
         std::find(std::begin(keys_of_access), std::end(keys_of_access), key) != std::end(keys_of_access);
}

std::string listener_pattern(std::string_view kind) {
  return fmt::format("listener.{}.*", kind);
}

/// As numbers: 10 comes after 9.
bool before(std::string_view a, std::string_view b) {
  return a.size() != b.size() ? a.size() < b.size() : a < b;
}

std::string_view why(ForeignKey::Reason reason) {
  return reason == ForeignKey::Reason::not_yet ? "no effect yet" : "no effect, does not apply to MeshMQ";
}

bool ends_name_with_slash(std::string_view mountpoint) {
  bool ended = true;
  while (!mountpoint.empty()) {
    const topic::Token token =
        topic::take_token(mountpoint, topic::mountpoint_placeholders, topic::name_placeholders);
    ended =
        token.letter == topic::Token::literal && (ended || token.text.find('/') != std::string_view::npos);
  }
  return ended;
}

class Loader {
 public:
  using Environment = std::span<const std::pair<std::string, std::string>>;

  Loaded run(Merged merged, Environment environment) {
    result_.errors = std::move(merged.errors);
    result_.warnings = std::move(merged.warnings);
    settings_ = merged.settings;
    if (!merged.listener_named)
      settings_.insert({"listener.tcp.external", {"listener.tcp.external", "0.0.0.0:1883", "default"}});
    if (!merged.dashboard_named)
      settings_["dashboard.listener.http"] = {"dashboard.listener.http", "127.0.0.1:18083", "default"};
    result_.merged = std::move(merged);
    name_tls(result_.config.management.dashboard_tls.tls, "dashboard.listener.https");
    name_tls(result_.config.management.api_tls.tls, "management.listener.https");
    make_listeners();
    make_zones();
    apply_keys();
    std::erase_if(result_.config.listeners, [](const Listener& listener) { return !listener.enable; });
    arrange_hook_servers(result_.config);
    make_listener_zones();
    name_zones();
    raise_retained_limit();
    make_modules();
    make_rules();
    read_queues_and_streams(settings_, result_.config,
                            [this](const auto& key, auto what) { error_at(key, what); });
    read_api_server(environment);
    take_users();
    check_others();
    warn_of_quotes();
    warn_of_mountpoints();
    check_together();
    read_epmd_port(environment);
    return std::move(result_);
  }

 private:
  void make_listeners() {
    for (const std::string_view kind : listener_kinds) {
      const std::string pattern = listener_pattern(kind);
      for (const auto& [key, setting] : settings_) {
        if (!matches(pattern, key)) continue;
        Listener listener;
        listener.kind = kind;
        listener.name = name_in(pattern, key);
        name_tls(listener.tls, fmt::format("listener.{}.{}", kind, listener.name));
        // The default ALPN protocol, which the key alpn overrides.
        if (listener.kind == "ssl") listener.tls.alpn = "mqtt";
        if (listener.kind == "wss") listener.tls.alpn = "http/1.1";
        add_host_names(listener);
        add_access_lines(listener);
        result_.config.listeners.push_back(std::move(listener));
      }
    }
  }

  static void name_tls(tls::Options& tls, const std::string& setting) {
    tls.setting = tls.certificate.setting = setting;
  }

  /// What the last `*` of `pattern` stands for in the keys that there are.
  std::set<std::string> names_below(const Listener& listener, std::string_view pattern) const {
    std::set<std::string> names;
    const std::string whole = fmt::format("listener.{}.{}.{}", listener.kind, listener.name, pattern);
    const std::string prefix = whole.substr(0, whole.find('*'));
    for (auto it = settings_.lower_bound(prefix); it != settings_.end() && it->first.starts_with(prefix);
         ++it) {
      if (matches(whole, it->first)) names.emplace(name_in(whole, it->first));
    }
    return names;
  }

  void add_access_lines(Listener& listener) {
    for (const std::string& name : names_below(listener, "access.*")) listener.access.push_back({name, {}});
    std::sort(listener.access.begin(), listener.access.end(),
              [](const AccessLine& a, const AccessLine& b) { return before(a.number, b.number); });
  }

  void add_host_names(Listener& listener) {
    for (const std::string& name : names_below(listener, "sni.*.*")) {
      listener.tls.sni.push_back({.setting = fmt::format("{}.sni.{}", listener.tls.setting, name)});
    }
  }

  /// Those that listeners name, after the default one.
  void make_zones() {
    std::vector<std::string>& names = result_.config.zone_names;
    names.emplace_back(zone_default);
    for (Listener& listener : result_.config.listeners) {
      const auto setting = settings_.find(fmt::format("listener.{}.{}.zone", listener.kind, listener.name));
      if (setting == settings_.end()) continue;
      const std::string& name = setting->second.value;
      const auto known = std::find(names.begin(), names.end(), name);
      listener.zone_index = static_cast<std::uint16_t>(known - names.begin());
      if (known == names.end()) names.push_back(name);
    }
    result_.config.node.broker.more_zones.resize(names.size() - 1);
  }

  /// A listener with a mountpoint or a rate limit has a zone of its own, which is as the one it names
  /// otherwise.
  void make_listener_zones() {
    for (Listener& listener : result_.config.listeners) {
      const bool mounts = !listener.mountpoint.empty();
      if (!mounts && listener.rate_limit.empty()) continue;
      const std::string key = fmt::format("listener.{}.{}", listener.kind, listener.name);
      broker::Config own = zone(listener.zone_index);
      own.more_zones.clear();
      if (mounts) own.mountpoint = listener.mountpoint;
      if (!own.limits.bytes_in)
        own.limits.bytes_in =
            parse_rate(key + ".rate_limit", listener.rate_limit).value_or(broker::RateLimit());
      result_.config.node.broker.more_zones.push_back(std::move(own));
      result_.config.zone_names.push_back(mounts ? fmt::format("{} of {}", listener.zone, key)
                                                 : listener.zone);
      listener.zone_index = static_cast<std::uint16_t>(result_.config.zone_names.size() - 1);
    }
  }

  void name_zones() {
    const std::vector<std::string>& names = result_.config.zone_names;
    for (std::size_t i = 0; i < names.size(); ++i) zone(i).zone_name = names[i];
  }

  /// Otherwise a large retained message is acknowledged, and new subscribers get the one before it.
  void raise_retained_limit() {
    const std::string key = "retainer.max_payload_size";
    if (settings_.contains(key)) return;
    std::size_t& limit = result_.config.node.retained_payload_bytes_max;
    for (std::size_t i = 0; i < result_.config.zone_names.size(); ++i) {
      if (zone(i).packet_bytes_max <= limit) continue;
      limit = zone(i).packet_bytes_max;
      std::ranges::find(result_.holdings, key, &Holding::key)->value = std::to_string(limit);
    }
  }

  broker::Config& zone(std::size_t index) {
    broker::Config& first = result_.config.node.broker;
    return index == 0 ? first : first.more_zones[index - 1];
  }

  void apply_to_zones(const Key& key) {
    const std::vector<std::string>& names = result_.config.zone_names;
    for (std::size_t i = 0; i < names.size(); ++i) {
      Target target{result_.config};
      target.zone = &zone(i);
      apply(key, instance_of(key.key, names[i]), target);
    }
  }

  /// Keys of modules with names that the user chooses, numbers as a rule, in their order.
  void apply_to_modules(const Key& key, std::string_view pattern) {
    std::vector<std::string> names;
    for (const auto& [name, setting] : settings_) {
      if (matches(pattern, name)) names.emplace_back(name_in(pattern, name));
    }
    std::sort(names.begin(), names.end(), before);
    for (const std::string& name : names) {
      Target target{result_.config};
      target.name = name;
      apply(key, instance_of(pattern, name), target);
    }
  }

  static topic::RewritesPtr make_rewrites(const std::vector<std::string>& texts) {
    std::vector<topic::RewriteRule> rules;
    for (const std::string& text : texts) {
      if (auto rule = topic::RewriteRule::parse(text)) rules.push_back(std::move(*rule));
    }
    return rules.empty() ? nullptr : std::make_shared<const topic::Rewrites>(std::move(rules));
  }

  void make_modules() {
    const Modules& modules = result_.config.modules;
    broker::Config& config = result_.config.node.broker;
    config.rewrite_publish = make_rewrites(modules.publish_rules);
    config.rewrite_subscribe = make_rewrites(modules.subscribe_rules);
    for (const auto& [number, subscription] : modules.subscriptions) {
      if (subscription.filter.empty()) {
        error_at(fmt::format("module.subscription.{}.topic", number), "missing or invalid");
      } else {
        config.auto_subscriptions.push_back(subscription);
      }
    }
  }

  void make_rules() {
    // Their patterns overlap, and the first that fits counts.
    for (const auto& [name, setting] : settings_) {
      const Key* key = used_.contains(name) ? nullptr : find_key(name);
      if (key != nullptr && key->apply == rule_setting) apply(*key, name, Target{result_.config});
    }
    RuleCollector collector(settings_, result_.errors, result_.warnings);
    collect_bridges(collector);
    collect_definitions(collector);
    collect_emqx_plugins(collector);
    result_.config.rules = collector.finish();
  }

  /// auth.user.<n>.*, auth.client.<n>.*
  void apply_to_users(const Key& key) {
    for (const auto& [name, setting] : settings_) {
      if (!matches(key.key, name)) continue;
      const std::string whose = name.substr(0, name.rfind('.'));
      Target target{result_.config};
      target.user = &users_[whose];
      target.user->by_client_id = whose.starts_with("auth.client.");
      apply(key, name, target);
    }
  }

  void take_users() {
    for (auto& [whose, user] : users_) {
      for (const auto& [word, value] : {std::pair(user.by_client_id ? "clientid" : "username", user.name),
                                        std::pair("password", user.password)}) {
        if (value.empty())
          error_at(fmt::format("{}.{}", whose, word), "required, because other keys of this entry are set");
      }
      result_.config.node.users.push_back(std::move(user));
    }
  }

  void apply_keys() {
    std::size_t& output_bytes_max = result_.config.node.broker.output_bytes_max;
    const std::size_t default_output_bytes_max = std::exchange(output_bytes_max, 0);
    for (const Key& key : keys()) {
      if (counts_in_zones(key.key)) {
        apply_to_zones(key);
      } else if (key.key.starts_with("auth.user.") || key.key.starts_with("auth.client.")) {
        apply_to_users(key);
      } else if (key.key.starts_with("listener.")) {
        for (Listener& listener : result_.config.listeners) {
          if (key.key.starts_with(listener_pattern(listener.kind))) apply_to(key, listener);
        }
      } else if (key.key.find('*') != std::string_view::npos) {
        if (key.apply == rule_setting) continue;
        for (const std::string& one : with_numbered_backends(key.key, settings_)) apply_to_modules(key, one);
      } else {
        Target target{result_.config};
        target.https = https_listener_of(result_.config.management, key.key);
        for (const std::string& one : with_numbered_backends(key.key, settings_)) apply(key, one, target);
      }
    }
    if (output_bytes_max == 0) output_bytes_max = default_output_bytes_max;
    const auto log_to = settings_.find("log.to");
    result_.config.log.to_is_explicit = log_to != settings_.end() && log_to->second.explicit_one;
  }

  void apply_to(const Key& key, Listener& listener) {
    const std::string instance = instance_of(key.key, listener.name);
    if (instance.find('*') == std::string::npos)
      return apply(key, instance, Target{result_.config, &listener});
    if (instance.ends_with(".access.*")) {
      for (AccessLine& line : listener.access) {
        apply(key, instance_of(instance, line.number), Target{result_.config, &listener, nullptr, &line});
      }
      return;
    }
    for (tls::Certificate& certificate : listener.tls.sni) {
      const std::string_view name =
          std::string_view(certificate.setting).substr(certificate.setting.rfind('.') + 1);
      apply(key, instance_of(instance, name), Target{result_.config, &listener, &certificate});
    }
  }

  void apply(const Key& key, const std::string& instance, Target target) {
    const auto setting = settings_.find(instance);
    if (setting != settings_.end()) used_.insert(instance);
    const std::string_view text =
        setting == settings_.end() ? key.fallback : std::string_view(setting->second.value);
    // A key of all zones is looked at for each of them.
    if (result_.holdings.empty() || result_.holdings.back().key != instance)
      result_.holdings.push_back({instance, std::string(text),
                                  setting == settings_.end() ? "default" : setting->second.origin, &key});
    if (text.empty()) return;
    const auto value = parse(key, text, setting == settings_.end() ? nullptr : &setting->second);
    target.key = instance;
    target.is_set = setting != settings_.end();
    if (value) key.apply(target, *value);
  }

  std::optional<Value> parse(const Key& key, std::string_view text, const Setting* setting) {
    auto value = parse_value(key.type, text, key.range, key.words);
    if (value) return *std::move(value);
    std::string error =
        fmt::format("{}: {} = {}: expected {}", setting == nullptr ? "default" : setting->origin,
                    setting == nullptr ? key.key : std::string_view(setting->key), shortened(text, 200),
                    value.error().message);
    // A key of all zones is read for each of them.
    if (result_.errors.empty() || result_.errors.back() != error) result_.errors.push_back(std::move(error));
    return std::nullopt;
  }

  /// What apply_keys() did not use: other zones, foreign keys, mistakes.
  void check_others() {
    for (const auto& [key, setting] : settings_) {
      if (used_.contains(key)) continue;
      if (const Key* known = find_key(key)) {
        if (parse(*known, setting.value, &setting)) warn_unused(setting);
      } else if (const ForeignKey* foreign = find_pattern(foreign_keys(), key)) {
        check_foreign(*foreign, setting);
      } else {
        // A suggestion takes milliseconds, and the wrong file may have thousands of unknown keys.
        constexpr std::size_t suggestions_max = 20;
        const std::string near = result_.errors.size() < suggestions_max ? nearest_key(key) : std::string();
        result_.errors.push_back(fmt::format("{}: unknown key {}{}", setting.origin, key,
                                             near.empty() ? "" : "; did you mean " + near + "?"));
      }
    }
    for (const auto& [pattern, family] : families_) {
      result_.warnings.push_back(fmt::format("{}: {} ({} keys): {}", family.first->origin, pattern,
                                             family.count, why(family.reason)));
    }
  }

  /// Other formats take them away, and spreadsheets add them.
  void warn_of_quotes() {
    for (const auto& [key, setting] : settings_) {
      const std::string_view value = setting.value;
      if (is_definition_key(key)) continue;
      if ((value.size() > 1 && value.starts_with('"') && value.ends_with('"')) ||
          (value.starts_with("\xE2\x80\x9C") && value.ends_with("\xE2\x80\x9D")))
        result_.warnings.push_back(
            fmt::format("{}: {}: the quotes are treated as part of the value", setting.origin, key));
    }
  }

  /// With `%u`, the user `acme` reads the topics of `acme2` through `2/#`.
  void warn_of_mountpoints() {
    for (const auto& [key, setting] : settings_) {
      const Key* row = key.ends_with("mountpoint") ? find_key(key) : nullptr;
      if (row == nullptr || row->type != Type::mountpoint || ends_name_with_slash(setting.value)) continue;
      result_.warnings.push_back(
          fmt::format("{}: {} = {}: no / follows the placeholder, so a client can reach the topics of "
                      "another whose name begins with its own",
                      setting.origin, key, setting.value));
    }
  }

  /// A zone that no listener names, or a listener without address.
  void warn_unused(const Setting& setting) {
    const bool zone = setting.key.starts_with("zone.");
    const std::size_t name = zone ? 5 : setting.key.find('.', 9) + 1;
    const std::string group = setting.key.substr(0, setting.key.find('.', name));
    if (!warned_groups_.insert(group).second) return;
    const auto is_heir = [&](const auto& one) {
      return matches("zone.*.inherits", one.first) && "zone." + one.second.value == group;
    };
    if (std::ranges::any_of(result_.merged.settings, is_heir)) return;
    result_.warnings.push_back(
        zone ? fmt::format("{}: {}: no effect, no listener uses this zone", setting.origin, group)
             : fmt::format("{}: {}: no effect, {} itself is not set", setting.origin, setting.key, group));
  }

  void check_foreign(const ForeignKey& foreign, const Setting& setting) {
    if (setting.value == foreign.same) return;
    if (foreign.refuse_others) {
      result_.errors.push_back(fmt::format(
          "{}: {} = {}: not supported yet{}", setting.origin, setting.key, setting.value,
          foreign.same.empty() ? ", remove the line" : fmt::format(", only {} is supported", foreign.same)));
    } else if (foreign.key.ends_with("**")) {
      Family& family = families_[std::string(foreign.key)];
      if (family.count++ == 0) {
        family.first = &setting;
        family.reason = foreign.reason;
      }
    } else {
      result_.warnings.push_back(fmt::format("{}: {}: {}", setting.origin, setting.key, why(foreign.reason)));
    }
  }

  void error_at(const std::string& key, std::string_view what) {
    const auto setting = settings_.find(key);
    result_.errors.push_back(fmt::format(
        "{}: {}: {}", setting == settings_.end() ? "default" : setting->second.origin, key, what));
  }

  void check_listener(const Listener& listener) {
    if (listener.has_tls() || listener.proxy_protocol) return;
    for (const auto& [last, value] :
         {std::pair("peer_cert_as_username", listener.tls.peer_cert_as_username),
          std::pair("peer_cert_as_clientid", listener.tls.peer_cert_as_clientid)}) {
      if (value == tls::PeerCertAs::nothing) continue;
      error_at(fmt::format("listener.{}.{}.{}", listener.kind, listener.name, last),
               "requires proxy_protocol: without it this listener receives no client certificate");
    }
  }

  void check_together() {
    // A number without a unit means milliseconds, which would take healthy nodes out of service.
    const Duration stall = result_.config.node.disk_stall_timeout;
    if (stall != Duration(0) && stall < std::chrono::seconds(1))
      error_at("cluster.disk_stall_timeout", "must be 0, or at least 1s");
    const Config& config = result_.config;
    for (const MissingKey& missing : missing_discovery_keys(config)) error_at(missing.key, missing.why);
    if (config.mesh.proto_dist.ends_with("_tls") && config.mesh.ssl_dist_optfile.empty()) {
      error_at("node.ssl_dist_optfile",
               fmt::format("required for cluster.proto_dist = {}", config.mesh.proto_dist));
    }
    for (const Listener& listener : config.listeners) check_listener(listener);
    if (config.mesh.dist_listen_min > config.mesh.dist_listen_max) {
      error_at(settings_.contains("node.dist_listen_max") ? "node.dist_listen_max" : "node.dist_listen_min",
               "node.dist_listen_min is greater than node.dist_listen_max");
    }
    if (!config.mesh.epmd && config.mesh.dist_listen_min == 0) {
      error_at("node.epmd", "without EPMD, nodes need a fixed port: set node.dist_listen_min");
    }
    if (config.node.redial_min > config.node.redial_max) {
      error_at(settings_.contains("cluster.redial_max") ? "cluster.redial_max" : "cluster.redial_min",
               "cluster.redial_min is greater than cluster.redial_max");
    }
    for (const auto& [key, setting] : settings_) {
      if (const std::string error = chain_order_error(key, setting.value); !error.empty())
        error_at(key, error);
      if (const std::string error = backend_placeholder_error(key, setting.value); !error.empty())
        error_at(key, error);
    }
    if (config.node.rack.size() > 255) error_at("node.rack", "longer than 255 bytes");
    for (const Finding& finding : secret_findings(config)) result_.warnings.push_back(finding.log_line());
  }

  void read_epmd_port(Environment environment) {
    for (const auto& [name, value] : environment) {
      if (name != "ERL_EPMD_PORT") continue;
      const auto parsed = parse_value(Type::integer, value, {1, 65535}, {});
      if (parsed) {
        result_.config.mesh.epmd_port = static_cast<std::uint16_t>(parsed->number);
      } else {
        result_.errors.push_back(
            fmt::format("environment ERL_EPMD_PORT = {}: expected {}", value, parsed.error().message));
      }
    }
  }

  /// Kubernetes tells each pod where the API server is.
  void read_api_server(Environment environment) {
    std::string host;
    std::string port = "443";
    for (const auto& [name, value] : environment) {
      if (name == "KUBERNETES_SERVICE_HOST") host = value;
      if (name == "KUBERNETES_SERVICE_PORT") port = value;
    }
    std::string& server = result_.config.discovery.k8s.apiserver;
    if (!server.empty() || host.empty()) return;
    const bool ipv6 = host.find(':') != std::string::npos;
    server = fmt::format(fmt::runtime(ipv6 ? "https://[{}]:{}" : "https://{}:{}"), host, port);
  }

  struct Family {
    const Setting* first = nullptr;
    std::size_t count = 0;
    ForeignKey::Reason reason = ForeignKey::Reason::not_yet;
  };

  Loaded result_;
  std::map<std::string, Setting> settings_;
  std::set<std::string> used_;
  std::set<std::string> warned_groups_;
  std::map<std::string, Family> families_;
  std::map<std::string, node::ConfiguredUser> users_;  ///< by auth.user.<n>, auth.client.<n>
};

}  // namespace

Loaded load(const Request& request) {
  return load(merge(read_layers(request)), request.environment);
}

Loaded load(Merged merged, std::span<const std::pair<std::string, std::string>> environment) {
  return Loader().run(std::move(merged), environment);
}

}  // namespace meshmq::config
