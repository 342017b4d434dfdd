// The functions for Sparkplug B.

#include <vector>

#include "rule/functions/library.hpp"
#include "rule/functions/sparkplug_births.hpp"
#include "rule/functions/sparkplug_codec.hpp"
#include "rule/functions/sparkplug_schema.hpp"

namespace meshmq::rule::functions {
namespace {

const SparkplugBirths::Birth* birth_for(const Call& c) {
  const mqtt::Event* event = c.input.event();
  if (event == nullptr || event->message == nullptr || c.environment.births == nullptr) return nullptr;
  const mqtt::Message& message = *event->message;
  if (!c.work.spend((message.topic().size() + message.publisher().size()) / limits::step_bytes))
    return nullptr;
  return c.environment.births->find(message);
}

/// The metric's own name, or that of its alias; empty if it has neither.
std::string_view metric_name(const Value& metric, const SparkplugBirths::Birth& birth) {
  const std::string_view own = metric["name"].text();
  const auto alias = own.empty() ? integer_bits(metric["alias"]) : std::nullopt;
  const auto found = alias ? birth.names.find(*alias) : birth.names.end();
  return found == birth.names.end() ? own : found->second;
}

Value spb_decode(const Call& c) {
  const Value payload = decode_sparkplug(c.text(0), SparkplugBytes::base64, c.work);
  const SparkplugBirths::Birth* birth = birth_for(c);
  if (birth == nullptr) return payload.view();
  std::vector<Value> metrics;
  for (const Value& metric : payload["metrics"].items()) {
    const std::string_view name = metric_name(metric, *birth);
    metrics.push_back(name == metric["name"].text() ? metric.view()
                                                    : c.work.with_member(metric, "name", c.work.text(name)));
  }
  return c.work.with_member(payload, "metrics", c.work.list(metrics));
}

/// Data messages usually leave the type to the birth.
std::int64_t metric_datatype(const Call& c, const Value& metric) {
  const std::int64_t own = metric["datatype"].integer();
  const SparkplugBirths::Birth* birth = own == 0 ? birth_for(c) : nullptr;
  if (birth == nullptr) return own;
  const auto found = birth->datatypes.find(metric_name(metric, *birth));
  return found == birth->datatypes.end() ? 0 : found->second;
}

Value spb_value(const Call& c) {
  constexpr std::int64_t int8 = 1;
  constexpr std::int64_t int64 = 4;
  const Value& metric = c.args[0];
  if (!c.work.spend(metric.size()) || metric["is_null"].boolean()) return Value::null();
  for (const sparkplug::FieldType& field : sparkplug::fields_of(sparkplug::Type::metric)) {
    const Value* value = field.label == sparkplug::Label::one_of ? metric.find(field.name) : nullptr;
    if (value == nullptr) continue;
    const auto bits = integer_bits(*value);
    const std::int64_t datatype = bits ? metric_datatype(c, metric) : 0;
    if (datatype < int8 || datatype > int64) return value->view();
    const int unused_bits = 64 - (8 << (datatype - int8));
    return static_cast<std::int64_t>(bits.value_or(0) << unused_bits) >> unused_bits;
  }
  return Value::null();
}

template <SparkplugBytes Bytes>
Value spb_encode(const Call& c) {
  return c.work.text(encode_sparkplug(c.args[0], Bytes, c.work));
}

constexpr Function sparkplug_table[] = {
    {.name = "spb_decode", .signature = "s", .run = spb_decode, .reads_births = true},
    {.name = "spb_value", .signature = "m", .run = spb_value, .reads_births = true},
    {"spb_encode", "m", spb_encode<SparkplugBytes::base64>},
    {"sparkplug_decode", "s",
     [](const Call& c) { return decode_sparkplug(c.text(0), SparkplugBytes::raw, c.work); }},
    {"sparkplug_encode", "m", spb_encode<SparkplugBytes::raw>},
};

}  // namespace

Table sparkplug_functions() {
  return sparkplug_table;
}

}  // namespace meshmq::rule::functions
