#include "server/upgrade/advice.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>

#include "access/client_attributes.hpp"
#include "config/schema/schema.hpp"
#include "node/access/inline_acl.hpp"
#include "rule/catalog/emqx5.hpp"
#include "url/url.hpp"

namespace meshmq::server {

namespace {

bool mentions_attributes(std::string_view text) {
  return text.find("client_attr") != std::string_view::npos;
}

/// An expression never sets an empty attribute; only these backends do.
bool can_get_empty_attributes(const config::Loaded& loaded) {
  return std::ranges::any_of(loaded.config.access.named_backends, [](const std::string& name) {
    return name.starts_with("http") || name.starts_with("jwt");
  });
}

bool acl_mentions_attributes(const std::string& path_or_rules) {
  if (std::error_code error; !std::filesystem::is_regular_file(path_or_rules, error))
    return mentions_attributes(node::from_inline_acl(path_or_rules).value_or(path_or_rules));
  std::ifstream file(path_or_rules);
  for (std::string line; std::getline(file >> std::ws, line);) {
    if (!line.starts_with('%') && !line.starts_with('#') && mentions_attributes(line)) return true;
  }
  return false;
}

bool authorizes_by_attributes(const config::Loaded& loaded, const std::string&) {
  const auto is_query = [](const auto& one) { return mentions_attributes(one.second.text); };
  return can_get_empty_attributes(loaded) && (std::ranges::any_of(loaded.config.access.backends, is_query) ||
                                              acl_mentions_attributes(loaded.config.access.acl_file));
}

bool mounts_by_attributes(const config::Loaded& loaded, const std::string& key) {
  return can_get_empty_attributes(loaded) &&
         loaded.config.node.broker.in_any_zone([&](const broker::Config& zone) {
           return zone.configured_zone() == config::name_in("zone.*", key) &&
                  mentions_attributes(zone.mountpoint);
         });
}

bool has_ambiguous_attribute(const config::Loaded& loaded, const std::string&) {
  return std::ranges::any_of(loaded.config.access.attributes,
                             [](const auto& one) { return access::attribute_languages_differ(one.second); });
}

bool enforces_acl(const config::Loaded& loaded, const std::string&) {
  return loaded.config.node.broker.in_any_zone([](const broker::Config& zone) { return zone.enable_acl; });
}

bool has_implied_listeners(const config::Loaded& loaded, const std::string&) {
  return !loaded.merged.implied_listeners.empty();
}

bool requires_login(const config::Config& config, const rule::Catalog&) {
  return config.node.broker.in_any_zone([](const broker::Config& zone) { return !zone.allow_anonymous; });
}

bool has_own_acl(const config::Config& config, const rule::Catalog&) {
  return !config.access.acl_file.empty() && config.access.acl_file != "none";
}

bool uses_hooks(const config::Config& config, const rule::Catalog&) {
  return !config.hooks.servers.empty();
}

bool uses_hooks_or_rules(const config::Config& config, const rule::Catalog& definitions) {
  return uses_hooks(config, definitions) || !definitions.rules.empty();
}

/// Only the existing bridges are pinned, so that the `forwards` of a new one take effect.
config::Values pin_idle_forwards(const Advice& row, const EarlierData& data) {
  std::vector<std::string> ids;
  for (const auto& [id, implied] : data.definitions.implied_rules()) {
    for (const std::string& bridge : data.definitions.resources_of(implied))
      ids.push_back(url::encode(bridge, ":"));
  }
  if (ids.empty()) return {};
  return {{std::string(row.key), fmt::format("{}", fmt::join(ids, ","))}};
}

/// Up to 0.3, a connector with one of these members was left out, with its rules.
std::set<std::string> skipped_connectors(const EarlierData& data) {
  static const RE2 member(
      R"(: (?:connectors|bridges)\.(\w+)\.([^.]+)\.)"
      R"((?:allow_auto_topic_creation|health_check_topic|ssl\.middlebox_comp_mode|application_name):)");
  std::set<std::string> ids;
  for (const std::string& warning : data.warnings) {
    if (std::string type, name; RE2::PartialMatch(warning, member, &type, &name))
      ids.insert(rule::emqx5::object_id(type, name));
  }
  return ids;
}

/// Version 0.1 read no EMQX 5 files, so whoever adds them wants their rules.
config::Values pin_skipped_rules(const Advice& row, const EarlierData& data) {
  config::Values pins;
  if (data.version < version_0_2) return pins;
  const Release release(data.version);
  const auto was_skipped = [ids = skipped_connectors(data)](const std::string& id) {
    return ids.contains(id);
  };
  for (const config::Setting& setting : data.translated) {
    if (!config::matches("rule.*.sql", setting.key)) continue;
    const std::string_view level = config::name_in("rule.*", setting.key);
    const auto found = data.definitions.rules.find(url::decode(level).value_or(""));
    if (found != data.definitions.rules.end() && found->second.enabled &&
        (!release.can_run(found->second, data.definitions) ||
         std::ranges::any_of(data.definitions.resources_of(found->second), was_skipped)))
      pins.emplace(config::instance_of(row.key, level), row.value);
  }
  return pins;
}

config::Values pin_skipped_sso(const Advice& row, const EarlierData& data) {
  if (std::ranges::count(data.translated, "dashboard.sso.oidc.issuer", &config::Setting::key) == 0) return {};
  return {{std::string(row.key), std::string(row.value)}};
}

config::Values pin_disabled_listeners(const Advice& row, const EarlierData& data) {
  if (!data.opens_disabled_listener) return {};
  return {{std::string(row.key), std::string(row.value)}};
}

constexpr Advice advice_rows[] = {
    {.key = "mqtt.client_attrs_language",
     .value = "sql",
     .otherwise = "client_attrs.* are read as Variform, in which a name in double quotes is a constant, and "
                  "a missing variable leaves the attribute unset",
     .pinned_up_to = version_0_2,
     .matters = has_ambiguous_attribute},
    {.key = "mqtt.client_attrs_allow_empty",
     .value = "off",
     .otherwise = "an empty client attribute from a backend matches ACL rules and is inserted into queries",
     .pinned_up_to = version_0_2,
     .recommended = true,
     .matters = authorizes_by_attributes},
    {.key = "zone.*.mountpoint_allow_empty",
     .value = "off",
     .otherwise =
         "a client whose attribute is empty can lose its mountpoint, and read the topics of other tenants",
     .pinned_up_to = version_0_2,
     .recommended = true,
     .matters = mounts_by_attributes},
    {.key = "module.subscription.*.check_acl",
     .value = "on",
     .otherwise = "an automatic subscription of an EMQX 5 configuration is made even if the ACL denies it",
     .pinned_up_to = version_0_2,
     .matters = enforces_acl},
    {.key = "migration.implied_tls_listeners",
     .value = "off",
     .otherwise = "a certificate in etc/certs opens EMQX's default TLS listeners, to which the "
                  "authenticators of other listeners do not apply",
     .pinned_up_to = version_0_2,
     .matters = has_implied_listeners},
    {.key = "migration.disabled_listeners",
     .value = "omit",
     .otherwise = "a key listener.*.enable opens a listener that the EMQX 5 configuration disables",
     .pinned_up_to = version_0_4,
     .pins = pin_disabled_listeners},
    {.key = "migration.emqx_multi_tenancy",
     .value = "ignore",
     .otherwise = "EMQX's multi_tenancy settings that restrict access stop the start",
     .pinned_up_to = version_0_2},
    {.key = "mqtt.check_internal_topics",
     .value = "false",
     .otherwise =
         "the API, rules and bridges cannot publish to topics with control characters or too many levels",
     .pinned_up_to = version_0_2},
    {.key = "rule_engine.ignore_forwards_of",
     .value = "",
     .otherwise = "a bridge resource sends its forwards in addition to the messages of its rules",
     .pinned_up_to = version_0_2,
     .pins = pin_idle_forwards},
    {.key = "rule.*.enable",
     .value = "off",
     .otherwise = "a rule of an EMQX 5 configuration that the earlier release skipped begins to run",
     .pinned_up_to = version_0_3,
     .pins = pin_skipped_rules},
    {.key = "dashboard.sso.oidc.enable",
     .value = "false",
     .otherwise = "the users of the OIDC provider in an EMQX 5 configuration can log in to the dashboard",
     .pinned_up_to = version_0_3,
     .pins = pin_skipped_sso},
    {.key = "rule_engine.give_up_after",
     .value = "30s",
     .otherwise = "a record that keeps getting an error such as HTTP 502 holds up its client's later records "
                  "for a day",
     .pinned_up_to = version_0_3,
     .pinned_from = version_0_3},
    {.key = "mq.clean_returns",
     .value = "1",
     .otherwise = "a job whose workers disconnect cleanly runs ten times more than max_deliveries",
     .pinned_up_to = version_0_3,
     .pinned_from = version_0_3},
    {.key = "rule_engine.sparkplug_births",
     .value = "per_client",
     .otherwise = "a Sparkplug birth ends the conflicting birth of another client on the same topic",
     .pinned_up_to = version_0_3,
     .pinned_from = version_0_3},
    {.key = "exhook.rule_and_bridge_messages",
     .value = "on",
     .otherwise = "hook servers do not see the messages of rules and bridges",
     .recommended = true,
     .applies = uses_hooks},
    {.key = "auth.revocation",
     .value = "enforce",
     .otherwise = "clients and subscriptions outlast the change that forbids them",
     .recommended = true},
    {.key = "auth.bind_sessions",
     .value = "on",
     .otherwise = "any user can take over or erase another's session by using its client ID",
     .recommended = true,
     .applies = requires_login},
    {.key = "auth.protect_usernames",
     .value = "on",
     .otherwise = "the password of a client ID can log in under the name of any user",
     .recommended = true,
     .applies = requires_login},
    {.key = "auth.drop_closed_logins",
     .value = "on",
     .otherwise = "a reconnect storm spends password checks on clients that have left",
     .recommended = true,
     .applies = requires_login},
    {.key = "acl_require_rules",
     .value = "on",
     .otherwise = "an ACL that was emptied by mistake is applied",
     .recommended = true,
     .applies = has_own_acl},
    {.key = "management.publish_sender",
     .value = "http_api",
     .otherwise = "hooks and rules see no sender for API messages without a clientid",
     .recommended = true,
     .applies = uses_hooks_or_rules},
    {.key = "queue.*.dead_letter_overflow",
     .value = "refuse",
     .otherwise = "a queue drops its oldest dead letters when they reach their limit",
     .recommended = true},
    {.key = "resource.*.dead_letter_overflow",
     .value = "refuse",
     .otherwise = "a sink drops its oldest dead letters when they reach their limit",
     .recommended = true},
    {.key = "resource.*.native_dates",
     .value = "true",
     .otherwise = "a MongoDB sink stores the results of mongo_date() as text",
     .recommended = true},
    {.key = "resource.*.literal_payloads",
     .value = "true",
     .otherwise = "a MongoDB sink reads members such as $code in payloads as BSON types",
     .recommended = true},
};

}  // namespace

std::span<const Advice> advice_table() {
  return advice_rows;
}

const Advice* find_advice(std::string_view key) {
  for (const Advice& row : advice_table()) {
    if (config::matches(row.key, key)) return &row;
  }
  return nullptr;
}

config::Values pins_for(const EarlierData& data) {
  config::Values pins;
  for (const Advice& row : advice_table()) {
    if (!row.pinned_up_to || *row.pinned_up_to < data.version || data.version < row.pinned_from) continue;
    if (row.pins != nullptr) {
      pins.merge(row.pins(row, data));
    } else {
      pins.emplace(row.key, row.value);
    }
  }
  return pins;
}

std::vector<std::string> advice_warnings(const config::Loaded& loaded) {
  std::vector<std::string> warnings;
  for (const config::Holding& holding : loaded.holdings) {
    const Advice* row = config::is_default_origin(holding.origin) ? find_advice(holding.key) : nullptr;
    if (row == nullptr || row->matters == nullptr || holding.value == row->value ||
        !row->matters(loaded, holding.key))
      continue;
    warnings.push_back(fmt::format("By default, {}; {} = {} changes that{}", row->otherwise, holding.key,
                                   row->value, row->recommended ? ", and is recommended" : ""));
  }
  return warnings;
}

}  // namespace meshmq::server
