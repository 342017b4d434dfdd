// `mqtt`, `zones` and what else a zone can override.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "config/contract/value.hpp"
#include "config/emqx5/sections.hpp"
#include "rule/attributes/attribute_expression.hpp"

namespace meshmq::config::emqx5 {

namespace {

/// MeshMQ has these below both `mqtt` and `zone.<name>`.
constexpr std::string_view protocol_limits =
    "max_packet_size max_clientid_len max_topic_levels max_qos_allowed max_topic_alias retain_available "
    "wildcard_subscription shared_subscription exclusive_subscription strict_mode ignore_loop_deliver "
    "response_information";
/// And these only below `zone.<name>`.
constexpr std::string_view session_limits =
    "idle_timeout max_inflight max_mqueue_len mqueue_store_qos0 mqueue_default_priority max_subscriptions "
    "max_awaiting_rel await_rel_timeout session_expiry_interval max_session_expiry_interval retry_interval "
    "server_keepalive upgrade_qos";
constexpr std::string_view mqtt_without_effect =
    "keepalive_check_interval=30s message_expiry_interval=infinity "
    "shared_subscription_initial_sticky_pick=random";

void translate_keepalive(Translator& t, const std::string& zone, const std::string& key) {
  const Place multiplier = in_zone(t, zone, "mqtt.keepalive_multiplier");
  const Place backoff = in_zone(t, zone, "mqtt.keepalive_backoff");
  const std::string written = t.text(multiplier, "1.5");
  if (written == "1.5") return t.copy(backoff, key);
  const auto parsed = parse_value(Type::real, written, {}, {});
  t.set(key, parsed ? fmt::format("{}", parsed->real / 2) : written, multiplier);
}

void translate_priorities(Translator& t, const Place& place, const std::string& key) {
  if (!place.is(hocon::Kind::object)) return t.copy(place, key);
  std::vector<std::string> entries;
  for (const Place& topic : place.items())
    entries.push_back(fmt::format("{}={}", topic.value->name, t.text(topic)));
  t.set(key, fmt::format("{}", fmt::join(entries, ",")), place);
}

void translate_client_id(Translator& t, const std::string& zone, const std::string& key) {
  const Place expression = in_zone(t, zone, "mqtt.clientid_override");
  const Place from_username = in_zone(t, zone, "mqtt.use_username_as_clientid");
  const std::string written = t.text(expression, "disabled");
  if (written == "username") return t.set(key, "true", expression);
  if (written != "disabled") t.refuse(expression, "only the expression `username` is supported");
  t.copy(from_username, key);
}

/// Accepts the zone's own value of a setting that MeshMQ has once for the node, if it is the same.
void expect_node_wide(Translator& t, const Place& zone, const std::string& key, std::string_view fallback) {
  const Place own = zone[key];
  const Place shared = t.root[key];
  if (!own) return;
  const std::string value = hocon::to_json(*own.value);
  if (value != (shared ? hocon::to_json(*shared.value) : std::string(fallback)))
    t.refuse(own, fmt::format("cannot differ between zones; set {} instead", key));
  t.accept(own);
}

void translate_flapping_policy(Translator& t) {
  const Place flapping = t.root["flapping_detect"];
  if (flapping) {
    t.set("flapping_detect_policy",
          fmt::format("{}, {}, {}", t.text(flapping["max_count"], "15"),
                      t.text(flapping["window_time"], "1m"), t.text(flapping["ban_time"], "5m")),
          flapping);
  } else {
    t.imply("flapping_detect_policy", "15, 1m, 5m");
  }
}

void translate_client_attributes(Translator& t, const Place& list) {
  std::map<std::string, std::string> by_name;
  for (const Place& attribute : list.items()) {
    const std::string written = replace_all(t.text(attribute["expression"]), "\n", " ");
    std::string& expression = by_name[t.text(attribute["set_as_attr"])];
    // Of several expressions for one name, the last one with a value applies.
    expression = expression.empty() ? written : fmt::format("coalesce({}, {})", written, expression);
  }
  for (const auto& [name, expression] : by_name) {
    if (const auto parsed = rule::AttributeExpression::parse(expression); !parsed)
      t.warn(list, fmt::format("the expression of '{}': {}", name, parsed.error().message));
    t.set("client_attrs." + name, expression, list);
  }
}

}  // namespace

Place in_zone(Translator& t, const std::string& zone, const std::string& key) {
  const Place own = t.root["zones"][zone][key];
  t.accept(own);
  t.accept(t.root[key]);
  return own.or_else(t.root[key]);
}

void translate_zone(Translator& t, const std::string& zone, const std::string& name) {
  const Place own = t.root["zones"][zone];
  const std::string prefix = fmt::format("zone.{}.", name);
  t.copy_each(own["mqtt"], prefix, protocol_limits);
  for (const std::string& key : words_of(session_limits))
    t.copy(in_zone(t, zone, "mqtt." + key), prefix + key);
  t.imply(prefix + "retry_interval", "0");
  t.imply(prefix + "mqueue_default_priority", "lowest");
  translate_keepalive(t, zone, prefix + "keepalive_backoff");
  translate_priorities(t, in_zone(t, zone, "mqtt.mqueue_priorities"), prefix + "mqueue_priorities");
  translate_client_id(t, zone, prefix + "use_username_as_clientid");
  t.copy(in_zone(t, zone, "flapping_detect.enable"), prefix + "enable_flapping_detect");
  // Persistent sessions are on disk in any case.
  in_zone(t, zone, "durable_sessions.enable");
  // Listeners read these.
  in_zone(t, zone, "mqtt.peer_cert_as_username");
  in_zone(t, zone, "mqtt.peer_cert_as_clientid");
  expect_node_wide(t, own, "mqtt.client_attrs_init", "[]");
  expect_node_wide(t, own, "flapping_detect.max_count", "15");
  expect_node_wide(t, own, "flapping_detect.window_time", R"("1m")");
  expect_node_wide(t, own, "flapping_detect.ban_time", R"("5m")");
  t.ignore(own["mqtt"], mqtt_without_effect);
  t.ignore(
      own,
      "mqtt.shared_subscription_strategy force_gc force_shutdown conn_congestion overload_protection stats "
      "durable_sessions");
}

void translate_mqtt(Translator& t) {
  const Place mqtt = t.root["mqtt"];
  t.copy_each(mqtt, "mqtt.", protocol_limits);
  t.imply("mqtt.strict_mode", "false");
  t.copy(mqtt["shared_subscription_strategy"].or_else(t.root["broker.shared_subscription_strategy"]),
         "broker.shared_subscription_strategy", "round_robin");
  translate_client_attributes(t, mqtt["client_attrs_init"]);
  translate_flapping_policy(t);
  translate_zone(t, "default", std::string(default_name));
  t.ignore(mqtt, mqtt_without_effect);
  t.ignore(t.root, "broker durable_sessions");
}

}  // namespace meshmq::config::emqx5
