#include "rule/language/test_context.hpp"

#include <algorithm>
#include <bit>
#include <string>

#include "base/printable.hpp"
#include "rule/runtime/input.hpp"
#include "rule/sql/events.hpp"
#include "sasl/base64.hpp"
#include "topic/filter.hpp"

namespace meshmq::rule {
namespace {

constexpr std::string_view example_topic = "t/a";
constexpr std::string_view source_prefix = "$bridges/";

std::string_view example_reason(mqtt::EventKind kind) {
  switch (kind) {
    case mqtt::EventKind::message_dropped:
      return "no_subscribers";
    case mqtt::EventKind::delivery_dropped:
      return "queue_full";
    case mqtt::EventKind::client_connack:
    case mqtt::EventKind::client_check_authn_complete:
      return "success";
    case mqtt::EventKind::client_check_authz_complete:
      return "allow";
    default:
      return "normal";
  }
}

/// Computed from an example event, so that examples and real columns cannot drift apart.
Value example_of(mqtt::EventKind kind, Dialect dialect, const Environment& environment,
                 std::string_view source) {
  const auto message = mqtt::Message::make({.topic = example_topic,
                                            .payload = R"({"msg": "hello"})",
                                            .publisher = "c_emqx_1",
                                            .qos = mqtt::QoS::at_least_once,
                                            .created_at = environment.now.wall,
                                            .id = 1});
  const bool authz = kind == mqtt::EventKind::client_check_authz_complete;
  const mqtt::Event event{.kind = kind,
                          .client = {.client_id = "c_emqx",
                                     .username = "u_emqx",
                                     .peername = "127.0.0.1:52918",
                                     .listener_port = 1883,
                                     .version = mqtt::Version::v5,
                                     .keepalive_s = 60,
                                     .receive_maximum = 32,
                                     .expiry_s = 3600,
                                     .connected_at = environment.now.wall},
                          .message = message.get(),
                          .from_username = "u_emqx_1",
                          .qos = mqtt::QoS::at_least_once,
                          .reason = example_reason(kind),
                          .action = "publish",
                          .name = kind == mqtt::EventKind::source_message ? source
                                  : authz                                 ? "file"
                                                                          : "high_system_memory_usage",
                          .text = "System memory usage is higher than 70%"};
  Workspace work;
  const Value columns = Input(event, dialect, environment, work).all();
  return Value(columns);  // a copy, because `work` ends here
}

/// `client.connected`, `client_connected`, or a name as in FROM.
std::optional<mqtt::EventKind> kind_named(std::string_view name) {
  if (name.starts_with(source_prefix)) return mqtt::EventKind::source_message;
  if (name == "message_delivery_dropped") return mqtt::EventKind::delivery_dropped;
  for (const EventType& type : event_types()) {
    const bool same = std::equal(name.begin(), name.end(), type.name.begin(), type.name.end(),
                                 [](char a, char b) { return a == b || (a == '_' && b == '.'); });
    if (same || name == type.topic || name == type.topic_v5) return type.kind;
  }
  return std::nullopt;
}

bool names_topic(const From& from, std::string_view name) {
  return topic::is_valid_name(name) &&
         std::any_of(from.filters.begin(), from.filters.end(),
                     [&](const std::string& filter) { return topic::matches(filter, name); });
}

mqtt::EventKind likely_kind(const From& from, std::string_view topic_name) {
  if (names_topic(from, topic_name)) return mqtt::EventKind::message_publish;
  for (const std::string& name : from.names) {
    if (const auto kind = name.starts_with('$') ? kind_named(name) : std::nullopt) return *kind;
  }
  return from.events != 0 ? static_cast<mqtt::EventKind>(std::countr_zero(from.events))
                          : mqtt::EventKind::message_publish;
}

/// The source of FROM that the event names; the first one if it names none.
std::optional<std::string_view> source_in(const From& from, std::string_view event) {
  for (const std::string& source : from.sources) {
    if (event.empty() || event.ends_with('*') || event.substr(source_prefix.size()) == source) return source;
  }
  return std::nullopt;
}

}  // namespace

Value example_columns(mqtt::EventKind kind, Dialect dialect) {
  const Environment environment{
      .node = "emqx@127.0.0.1", .rule_id = "rule:example", .now = {.mono = {}, .wall = 1'750'000'000'000}};
  return example_of(kind, dialect, environment, "mqtt:my_source");
}

Value test_columns(mqtt::EventKind kind, Dialect dialect) {
  const Value examples = example_columns(kind, dialect);
  Value offered = Value::object();
  for (const std::string_view name :
       {"from_clientid", "from_username", "clientid", "username", "topic", "qos", "payload", "reason",
        "reason_code", "action", "result", "name"}) {
    if (const Value* example = examples.find(name)) offered.set(name, *example);
  }
  return offered;
}

Result<std::optional<Value>> complete_context(const Statement& statement, const Value& context,
                                              const Environment& environment) {
  if (!context.is_object() && !context.is_missing() && !context.is_null())
    return fail(Errc::invalid_argument, "the context must be an object");
  if (context.size() > 1000)
    return fail(Errc::limit_exceeded, "the context exceeds the limit of 1000 columns");
  const From& from = statement.from();
  const std::string_view event = context["event"].text(context["event_type"].text());
  const std::string_view topic_name = context["topic"].text(example_topic);
  const auto kind = event.empty() ? likely_kind(from, topic_name) : kind_named(event);
  if (!kind) return fail(Errc::invalid_argument, "unknown event " + printable(shortened(event, 100)));
  const auto source = kind == mqtt::EventKind::source_message ? source_in(from, event) : std::nullopt;
  const bool matches = kind == mqtt::EventKind::message_publish
                           ? names_topic(from, topic_name)
                           : source || (from.events & mask_of(*kind)) != 0;
  if (!matches) return std::nullopt;

  const Value examples = example_of(*kind, statement.dialect(), environment, source.value_or(""));
  // The output of `SELECT *` is a whole event, and is replayed as it is.
  Value columns =
      context.find("event") != nullptr && context.find("metadata") != nullptr ? Value::object() : examples;
  for (const Member& given : context.members())
    columns.set(given.name(), given.value.is_null() ? Value() : given.value);
  columns.set("event", examples["event"]).erase("event_type");
  if (columns.erase("payload_base64")) {
    const auto payload = sasl::from_base64(context["payload_base64"].text("?"));
    if (!payload) return fail(Errc::invalid_argument, "payload_base64 is not Base64");
    columns.set("payload", *payload);
  }
  return columns;
}

}  // namespace meshmq::rule
