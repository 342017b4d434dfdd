#pragma once
// What a dead-letter message says about a record.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/json.hpp"
#include "rule/contract/record.hpp"

namespace meshmq::sinks {

/// A string, null, or `{"base64": ...}` for bytes that are not UTF-8.
Json field_as_json(std::optional<std::string_view> field);
/// A server's answer as one short line.
std::string quoted_error(std::string_view text);
void reject(rule::BatchResult& result, std::size_t index, std::string error, const Json& description,
            rule::Outcome outcome = rule::Outcome::rejected);
/// For a record from the time when the resource's id belonged to another kind of destination.
void reject_foreign(rule::BatchResult& result, std::size_t index);

}  // namespace meshmq::sinks
