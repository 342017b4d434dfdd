#include "admin/queues/views.hpp"

#include "admin/context/parked_keys.hpp"
#include "base/quantity.hpp"
#include "rule/sql/json.hpp"
#include "sasl/base64.hpp"

namespace meshmq::admin {

namespace {

constexpr std::string_view queue_limits_prefix = "limits.";

std::string queue_field_text(const rule::Member& member) {
  if (member.value.is_text()) return std::string(member.value.text());
  const std::string_view name = member.name();
  const bool is_duration =
      name == "data_retention_period" || name == "redispatch_interval" || name == "ack_timeout";
  if (!member.value.is_integer() && !member.value.is_bool()) return {};
  return rule::to_json(member.value) + (is_duration && member.value.integer() != 0 ? "ms" : "");
}

}  // namespace

rule::Value queue_view(const broker::QueueDefinition& queue) {
  rule::Value view =
      rule::Value::object({{"name", queue.name}, {"topic_filter", queue.filter}, {"is_lastvalue", false}});
  rule::Value limits = rule::Value::object();
  for (const auto& [field, text] : broker::fields_of(queue)) {
    if (view.find(field) != nullptr) continue;
    const std::optional<std::int64_t> number = parse_integer(text);
    const rule::Value value = number ? rule::Value(*number) : rule::Value(text);
    field.starts_with(queue_limits_prefix) ? limits.set(field.substr(queue_limits_prefix.size()), value)
                                           : view.set(field, value);
  }
  view.set("limits", std::move(limits));
  return view;
}

broker::QueueFields queue_fields(const rule::Value& object) {
  broker::QueueFields fields;
  for (const rule::Member& member : object.members()) {
    const bool is_nested = member.name() == "limits" && member.value.is_object();
    if (!is_nested && member.name() != "stats" && member.name() != "configured")
      fields.emplace(member.name(), queue_field_text(member));
  }
  for (const rule::Member& limit : object["limits"].members())
    fields.emplace(std::string(queue_limits_prefix).append(limit.name()), queue_field_text(limit));
  return fields;
}

rule::Value queue_stats_view(const broker::QueueStats& stats, std::string_view node, Now now) {
  return rule::Value::object({{"node", node},
                              {"messages", stats.messages},
                              {"bytes", stats.bytes},
                              {"inflight", stats.inflight},
                              {"consumers", stats.consumers},
                              {"oldest_age_ms", stats.oldest_age(now.wall).count()},
                              {"full", stats.full},
                              {"parked", parked_view(stats.parked)},
                              {"acked", stats.acked},
                              {"redelivered", stats.redelivered},
                              {"dropped", stats.dropped}});
}

rule::Value backlog_view(const broker::BacklogReply& reply, std::string_view node) {
  rule::Value messages = rule::Value::list();
  for (const broker::PeekedMessage& one : reply.messages) {
    if (!one.message) {
      if (auto record = rule::parse_json(one.record)) messages.push(*std::move(record));
      continue;
    }
    const mqtt::Message& message = *one.message;
    messages.push(rule::Value::object({{"id", one.id},
                                       {"topic", message.topic()},
                                       {"payload", sasl::to_base64(message.payload())},
                                       {"payload_bytes", one.payload_bytes},
                                       {"from_clientid", message.publisher()},
                                       {"publish_at", message.created_at()},
                                       {"inflight", one.inflight},
                                       {"deliveries", one.deliveries},
                                       {"dead_reason", one.dead_reason}}));
  }
  if (reply.searching) return rule::Value::object({{"searching", true}});
  return rule::Value::object({{"node", node}, {"count", reply.count}, {"messages", std::move(messages)}});
}

}  // namespace meshmq::admin
