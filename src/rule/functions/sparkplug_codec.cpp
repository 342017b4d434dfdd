#include "rule/functions/sparkplug_codec.hpp"

#include <fmt/format.h>

#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <limits>
#include <vector>

#include "protobuf/reader.hpp"
#include "protobuf/writer.hpp"
#include "rule/functions/sparkplug_schema.hpp"
#include "sasl/base64.hpp"

namespace meshmq::rule {
namespace sparkplug {
namespace {

using protobuf::WireType;

WireType wire_type_of(Type type) {
  if (type == Type::uint32 || type == Type::uint64 || type == Type::boolean) return WireType::varint;
  if (type == Type::float32) return WireType::fixed32;
  return type == Type::float64 ? WireType::fixed64 : WireType::bytes;
}

/// `depth` is that of the message that has the field.
bool is_base64(SparkplugBytes bytes, Type type, std::size_t depth) {
  return bytes == SparkplugBytes::base64 && type == Type::bytes && depth == 1;
}

/// A message and the list that holds it are two levels of a value.
bool may_nest(std::size_t depth, Workspace& work) {
  if (depth >= limits::depth / 2) work.stop_at_limit("the Sparkplug payload", limits::depth / 2, "levels");
  return !work.failed();
}

/// JSON has no such numbers, so they are words, as in EMQX.
Value real_value(double number) {
  if (std::isfinite(number)) return number;
  return Value::borrow(std::isnan(number) ? "nan" : number > 0 ? "infinity" : "-infinity");
}

std::optional<double> real_of(const Value& value) {
  if (value.text() == "nan") return std::numeric_limits<double>::quiet_NaN();
  if (value.text() == "infinity") return std::numeric_limits<double>::infinity();
  if (value.text() == "-infinity") return -std::numeric_limits<double>::infinity();
  return value.is_number() ? std::optional(value.real()) : std::nullopt;
}

class Decoder {
 public:
  Decoder(SparkplugBytes bytes, Workspace& work) : bytes_(bytes), work_(work) {}

  Value message(Type type, std::string_view input, std::size_t depth) {
    if (!may_nest(depth, work_)) return {};
    const std::span<const FieldType> fields = fields_of(type);
    std::array<Slot, fields_max> slots;
    std::size_t chosen = 0;  // of the one_of fields, the last one counts
    protobuf::Reader reader(input);
    while (const auto field = reader.next()) {
      if (!work_.spend(1)) return {};
      const std::size_t index = field->number - 1;
      if (index >= fields.size()) continue;
      if (fields[index].label == Label::one_of) chosen = index;
      read(fields[index], *field, slots[index], depth);
    }
    if (reader.failed()) return malformed();
    std::array<Member, fields_max> members;
    std::size_t count = 0;
    for (std::size_t i = 0; i < fields.size(); ++i) {
      if (fields[i].label == Label::repeated) slots[i].value = work_.list(slots[i].items);
      if (slots[i].value.is_missing() || (fields[i].label == Label::one_of && i != chosen)) continue;
      members[count++] = {Value::borrow(fields[i].name), slots[i].value.view()};
    }
    return work_.object(std::span(members).first(count));
  }

 private:
  struct Slot {
    Value value;
    std::vector<Value> items;
  };

  Value malformed() { return work_.stop("the payload is not valid Sparkplug B"); }

  void read(const FieldType& known, const protobuf::Field& field, Slot& slot, std::size_t depth) {
    const bool repeats = known.label == Label::repeated;
    if (field.type == wire_type_of(known.type)) {
      (repeats ? slot.items.emplace_back() : slot.value) = value(known.type, field, depth);
    } else if (repeats && field.type == WireType::bytes) {
      protobuf::Reader packed(field.bytes);
      for (auto number = packed.next_varint(); number && work_.spend(1); number = packed.next_varint())
        slot.items.push_back(value(known.type, {.integer = *number}, depth));
      if (packed.failed()) malformed();
    } else {
      malformed();
    }
  }

  Value value(Type type, const protobuf::Field& field, std::size_t depth) {
    if (is_message(type)) return message(type, field.bytes, depth + 1);
    switch (type) {
      case Type::uint32:
        return static_cast<std::uint32_t>(field.integer);
      case Type::uint64:
        if (field.integer >> 63 == 0) return field.integer;
        return Value::borrow_number(work_.text(std::to_string(field.integer)).text());
      case Type::boolean:
        return field.integer != 0;
      case Type::float32:
        return real_value(std::bit_cast<float>(static_cast<std::uint32_t>(field.integer)));
      case Type::float64:
        return real_value(std::bit_cast<double>(field.integer));
      default:
        return is_base64(bytes_, type, depth) ? work_.text(sasl::to_base64(field.bytes))
                                              : Value::borrow(field.bytes);
    }
  }

  const SparkplugBytes bytes_;
  Workspace& work_;
};

class Encoder {
 public:
  Encoder(SparkplugBytes bytes, Workspace& work) : bytes_(bytes), work_(work) {}

  /// As in EMQX, members that the schema lacks are left out.
  std::string message(Type type, const Value& object, std::size_t depth) {
    protobuf::Writer out;
    std::uint32_t number = 0;
    for (const FieldType& known : fields_of(type)) {
      ++number;
      const Value& given = object[known.name];
      if (!may_nest(depth, work_) || given.is_missing() || given.is_null()) continue;
      const bool repeats = known.label == Label::repeated;
      bool fits = repeats == given.is_list();
      for (const Value& item : repeats ? given.items() : std::span(&given, 1))
        fits = fits && write(out, number, known.type, item, depth);
      if (!fits)
        work_.stop(fmt::format("the Sparkplug field {} has the wrong type or is out of range", known.name));
    }
    return out.take();
  }

 private:
  bool write(protobuf::Writer& out, std::uint32_t number, Type type, const Value& item, std::size_t depth) {
    if (wire_type_of(type) != WireType::bytes) return write_number(out, number, type, item);
    if (is_message(type)) {
      out.bytes(number, message(type, item, depth + 1));
      return item.is_object();
    }
    const auto content =
        is_base64(bytes_, type, depth) ? sasl::from_base64(item.text()) : std::string(item.text());
    if (content) out.bytes(number, *content);
    return content && item.is_text();
  }

  static bool write_number(protobuf::Writer& out, std::uint32_t number, Type type, const Value& item) {
    if (type == Type::boolean) {
      out.varint(number, item.boolean());
      return item.is_bool();
    }
    if (type == Type::uint32) {
      out.varint(number, static_cast<std::uint32_t>(item.integer()));
      return item.is_integer() && item.integer() >= INT32_MIN && item.integer() <= UINT32_MAX;
    }
    if (type == Type::uint64) {
      const auto bits = integer_bits(item);
      out.varint(number, bits.value_or(0));
      return bits.has_value();
    }
    const auto real = real_of(item);
    if (!real ||
        (type == Type::float32 && item.is_number() && std::abs(*real) > std::numeric_limits<float>::max()))
      return false;
    type == Type::float32 ? out.float32(number, static_cast<float>(*real)) : out.float64(number, *real);
    return true;
  }

  const SparkplugBytes bytes_;
  Workspace& work_;
};

}  // namespace
}  // namespace sparkplug

Value decode_sparkplug(std::string_view payload, SparkplugBytes bytes, Workspace& work) {
  return sparkplug::Decoder(bytes, work).message(sparkplug::Type::payload, payload, 0);
}

std::string encode_sparkplug(const Value& payload, SparkplugBytes bytes, Workspace& work) {
  if (!work.weigh(payload)) return {};
  return sparkplug::Encoder(bytes, work).message(sparkplug::Type::payload, payload, 0);
}

std::optional<std::uint64_t> integer_bits(const Value& number) {
  if (number.is_integer()) return static_cast<std::uint64_t>(number.integer());
  const std::string_view digits = number.number_text();
  std::uint64_t bits = 0;
  if (!number.is_big_integer() ||
      std::from_chars(digits.data(), digits.data() + digits.size(), bits).ec != std::errc())
    return std::nullopt;
  return bits;
}

}  // namespace meshmq::rule
