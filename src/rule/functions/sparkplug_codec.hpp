#pragma once
// Sparkplug B payloads as values, with the field names of its Protobuf schema.

#include <string>
#include <string_view>

#include "rule/runtime/workspace.hpp"

namespace meshmq::rule {

/// The form of `bytes_value` in top-level metrics. All other bytes are raw.
enum class SparkplugBytes : bool { raw, base64 };

/// The result borrows from `payload` and `work`. Errors are left in `work`.
Value decode_sparkplug(std::string_view payload, SparkplugBytes bytes, Workspace& work);
std::string encode_sparkplug(const Value& payload, SparkplugBytes bytes, Workspace& work);
/// The 64 bits of an integer from -2^63 to 2^64 - 1.
std::optional<std::uint64_t> integer_bits(const Value& number);

}  // namespace meshmq::rule
