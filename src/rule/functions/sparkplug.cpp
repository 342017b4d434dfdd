// The functions for Sparkplug B.

#include <optional>
#include <vector>

#include "rule/functions/library.hpp"
#include "rule/functions/sparkplug_births.hpp"
#include "rule/functions/sparkplug_codec.hpp"
#include "rule/functions/sparkplug_schema.hpp"

namespace meshmq::rule::functions {
namespace {

/// The metrics of a compressed payload's envelope, which name the algorithm.
constexpr std::string_view envelope_member = "envelope_metrics";

/// Nothing unless the rule runs on NDATA or DDATA.
std::optional<SparkplugBirths::Found> births_for(const Call& c) {
  const mqtt::Event* event = c.input.event();
  if (event == nullptr || event->message == nullptr || c.environment.births == nullptr) return std::nullopt;
  const mqtt::Message& message = *event->message;
  if (!c.work.spend((message.topic().size() + message.publisher().size()) / limits::step_bytes))
    return std::nullopt;
  return c.environment.births->find(message);
}

/// The metrics that a birth declares at its top level, or in one template.
struct MetricScope {
  const SparkplugBirth* birth = nullptr;
  const SparkplugBirth::Metric* parent = nullptr;

  const SparkplugBirth::Metric* find(const Value& metric) const {
    if (birth == nullptr) return nullptr;
    if (const std::string_view name = metric["name"].text(); !name.empty()) return birth->find(parent, name);
    const auto alias = integer_bits(metric["alias"]);
    return alias ? birth->find(parent, *alias) : nullptr;
  }
};

/// Replaces each item of the list `name`.
template <class Change>
Value with_each(Workspace& work, const Value& object, std::string_view name, const Change& change) {
  const Value& list = object[name];
  if (!list.is_list() || !work.spend(list.size())) return object.view();
  std::vector<Value> items;
  for (const Value& item : list.items()) items.push_back(change(item));
  return work.with_member(object, name, work.list(items));
}

/// Adds what data messages leave to the birth.
class MetricResolver {
 public:
  MetricResolver(const SparkplugBirth* edge_node, Workspace& work) : edge_node_(edge_node), work_(work) {}

  /// `holder` is a payload or a template. Its `definition` declares the members that its birth leaves out.
  Value metrics(const Value& holder, MetricScope scope, MetricScope definition = {}) {
    return with_each(work_, holder, "metrics", [&](const Value& one) {
      return metric(one, definition.birth == nullptr || scope.find(one) != nullptr ? scope : definition);
    });
  }
  std::size_t unresolved() const { return unresolved_; }

 private:
  Value metric(const Value& given, MetricScope scope) {
    const SparkplugBirth::Metric* known = scope.find(given);
    const bool lacks_name = given["name"].text().empty();
    const bool lacks_type = given["datatype"].integer() == 0;
    Value result = given.view();
    if (known == nullptr) {
      const bool is_integer = given.find("int_value") != nullptr || given.find("long_value") != nullptr;
      if (lacks_name || (lacks_type && is_integer)) ++unresolved_;
    } else {
      if (lacks_name) result = work_.with_member(result, "name", work_.text(known->name));
      // spb_value() cannot tell which template a member came from.
      if (lacks_type && scope.parent != nullptr)
        result = work_.with_member(result, "datatype", known->datatype);
    }
    const Value* instance = given.find("template_value");
    if (instance == nullptr) return result;
    const MetricScope members = known != nullptr ? MetricScope{scope.birth, known} : MetricScope();
    const std::string_view type =
        (*instance)["template_ref"].text(known != nullptr ? known->template_ref : "");
    const auto* defined = edge_node_ != nullptr ? edge_node_->find(nullptr, type) : nullptr;
    return work_.with_member(
        result, "template_value",
        metrics(*instance, members, {defined != nullptr ? edge_node_ : nullptr, defined}));
  }

  const SparkplugBirth* const edge_node_;
  Workspace& work_;
  std::size_t unresolved_ = 0;
};

/// `uuid` and `body` stay, for rules that decompress the payload themselves.
Value unwrapped(const Call& c, const Value& envelope) {
  if (envelope["uuid"].text() != sparkplug::compressed_uuid || !envelope["body"].is_text())
    return envelope.view();
  const Value bytes = inflated_text(c, envelope["body"].text(), compression::Format::zlib_or_gzip);
  const Value inner = decode_sparkplug(bytes.text(), SparkplugBytes::base64, c.work);
  Value result = c.work.with_member(envelope, envelope_member, envelope["metrics"]);
  for (const std::string_view name : {"timestamp", "metrics", "seq"}) {
    if (const Value* value = inner.find(name)) result = c.work.with_member(result, name, *value);
  }
  return result;
}

Value spb_decode(const Call& c) {
  const Value payload = unwrapped(c, decode_sparkplug(c.text(0), SparkplugBytes::base64, c.work));
  const auto births = births_for(c);
  if (!births) return payload.view();
  MetricResolver resolver(births->edge_node, c.work);
  Value result = resolver.metrics(payload, {births->own});
  c.environment.births->note_unresolved(resolver.unresolved());
  return result;
}

Value signed_value(Workspace& work, const Value& value, std::int64_t datatype);

/// The member of a metric, parameter or element that has its value; nullptr if there is none.
const sparkplug::FieldType* value_field(const Value& holder) {
  for (const sparkplug::FieldType& field : sparkplug::fields_of(sparkplug::Type::metric)) {
    if (field.label == sparkplug::Label::one_of && holder.find(field.name) != nullptr) return &field;
  }
  return nullptr;
}

Value with_sign(Workspace& work, const Value& holder, std::int64_t datatype) {
  const sparkplug::FieldType* field = value_field(holder);
  if (field == nullptr) return holder.view();
  return work.with_member(holder, field->name, signed_value(work, holder[field->name], datatype));
}

/// For a data set or a template.
Value with_inner_signs(Workspace& work, const Value& value) {
  const std::span<const Value> types = value["types"].items();
  Value result = with_each(work, value, "rows", [&](const Value& row) {
    std::size_t column = 0;
    return with_each(work, row, "elements", [&](const Value& element) {
      return with_sign(work, element, column < types.size() ? types[column++].integer() : 0);
    });
  });
  result = with_each(work, result, "metrics",
                     [&](const Value& one) { return with_sign(work, one, one["datatype"].integer()); });
  return with_each(work, result, "parameters",
                   [&](const Value& one) { return with_sign(work, one, one["type"].integer()); });
}

Value signed_value(Workspace& work, const Value& value, std::int64_t datatype) {
  constexpr std::int64_t int8 = 1;
  constexpr std::int64_t int64 = 4;
  if (value.is_object()) return with_inner_signs(work, value);
  const auto bits = integer_bits(value);
  if (!bits || datatype < int8 || datatype > int64) return value.view();
  const int unused_bits = 64 - (8 << (datatype - int8));
  return static_cast<std::int64_t>(*bits << unused_bits) >> unused_bits;
}

/// Data messages usually leave the type to the birth.
std::int64_t metric_datatype(const Call& c, const Value& metric) {
  const std::int64_t own = metric["datatype"].integer();
  const auto births = own == 0 ? births_for(c) : std::nullopt;
  const auto* known = births ? MetricScope{births->own}.find(metric) : nullptr;
  return known == nullptr ? own : known->datatype;
}

Value spb_value(const Call& c) {
  const Value& metric = c.args[0];
  const sparkplug::FieldType* field = c.work.spend(metric.size()) ? value_field(metric) : nullptr;
  if (field == nullptr || metric["is_null"].boolean()) return Value::null();
  const Value& value = metric[field->name];
  if (value.is_object() && !c.work.weigh(value)) return {};
  return signed_value(c.work, value, integer_bits(value) ? metric_datatype(c, metric) : 0);
}

template <SparkplugBytes Bytes>
Value spb_encode(const Call& c) {
  const Value& given = c.args[0];
  const Value* envelope = given.find(envelope_member);
  const Value payload = envelope == nullptr ? given.view() : c.work.with_member(given, "metrics", *envelope);
  return c.work.text(encode_sparkplug(payload, Bytes, c.work));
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
