#pragma once
// The Protobuf schema of Sparkplug B, without its extensions.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace meshmq::rule::sparkplug {

/// The `uuid` of a payload whose `body` is another payload, compressed.
inline constexpr std::string_view compressed_uuid = "SPBV1.0_COMPRESSED";

enum class Type : std::uint8_t {
  // Messages, in the order of `messages` below.
  payload,
  metric,
  metadata,
  property_set,
  property,
  property_sets,
  dataset,
  row,
  element,
  template_value,
  parameter,
  // Scalars
  uint32,
  uint64,
  boolean,
  float32,
  float64,
  text,
  bytes,
};
enum class Label : std::uint8_t { optional, repeated, one_of };

/// A field's number is its position, counted from 1.
struct FieldType {
  std::string_view name;
  Type type;
  Label label = Label::optional;
};

namespace schema {

using enum Type;
using enum Label;

inline constexpr FieldType payload_fields[] = {
    {"timestamp", uint64}, {"metrics", metric, repeated}, {"seq", uint64}, {"uuid", text}, {"body", bytes}};
inline constexpr FieldType metric_fields[] = {{"name", text},
                                              {"alias", uint64},
                                              {"timestamp", uint64},
                                              {"datatype", uint32},
                                              {"is_historical", boolean},
                                              {"is_transient", boolean},
                                              {"is_null", boolean},
                                              {"metadata", metadata},
                                              {"properties", property_set},
                                              {"int_value", uint32, one_of},
                                              {"long_value", uint64, one_of},
                                              {"float_value", float32, one_of},
                                              {"double_value", float64, one_of},
                                              {"boolean_value", boolean, one_of},
                                              {"string_value", text, one_of},
                                              {"bytes_value", bytes, one_of},
                                              {"dataset_value", dataset, one_of},
                                              {"template_value", template_value, one_of}};
inline constexpr FieldType metadata_fields[] = {
    {"is_multi_part", boolean}, {"content_type", text}, {"size", uint64}, {"seq", uint64},
    {"file_name", text},        {"file_type", text},    {"md5", text},    {"description", text}};
inline constexpr FieldType property_set_fields[] = {{"keys", text, repeated}, {"values", property, repeated}};
inline constexpr FieldType property_fields[] = {{"type", uint32},
                                                {"is_null", boolean},
                                                {"int_value", uint32, one_of},
                                                {"long_value", uint64, one_of},
                                                {"float_value", float32, one_of},
                                                {"double_value", float64, one_of},
                                                {"boolean_value", boolean, one_of},
                                                {"string_value", text, one_of},
                                                {"propertyset_value", property_set, one_of},
                                                {"propertysets_value", property_sets, one_of}};
inline constexpr FieldType property_sets_fields[] = {{"propertyset", property_set, repeated}};
inline constexpr FieldType dataset_fields[] = {{"num_of_columns", uint64},
                                               {"columns", text, repeated},
                                               {"types", uint32, repeated},
                                               {"rows", row, repeated}};
inline constexpr FieldType row_fields[] = {{"elements", element, repeated}};
inline constexpr FieldType element_fields[] = {
    {"int_value", uint32, one_of},     {"long_value", uint64, one_of},     {"float_value", float32, one_of},
    {"double_value", float64, one_of}, {"boolean_value", boolean, one_of}, {"string_value", text, one_of}};
inline constexpr FieldType template_value_fields[] = {{"version", text},
                                                      {"metrics", metric, repeated},
                                                      {"parameters", parameter, repeated},
                                                      {"template_ref", text},
                                                      {"is_definition", boolean}};
inline constexpr FieldType parameter_fields[] = {{"name", text},
                                                 {"type", uint32},
                                                 {"int_value", uint32, one_of},
                                                 {"long_value", uint64, one_of},
                                                 {"float_value", float32, one_of},
                                                 {"double_value", float64, one_of},
                                                 {"boolean_value", boolean, one_of},
                                                 {"string_value", text, one_of}};

inline constexpr std::span<const FieldType> messages[] = {
    payload_fields,  metric_fields,         metadata_fields, property_set_fields,
    property_fields, property_sets_fields,  dataset_fields,  row_fields,
    element_fields,  template_value_fields, parameter_fields};

}  // namespace schema

inline constexpr std::size_t fields_max = std::size(schema::metric_fields);

constexpr bool is_message(Type type) {
  return type < Type::uint32;
}
constexpr std::span<const FieldType> fields_of(Type message) {
  return schema::messages[static_cast<std::size_t>(message)];
}

}  // namespace meshmq::rule::sparkplug
