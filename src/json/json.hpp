#pragma once
// JSON (RFC 8259) to values and back.

#include <string>
#include <string_view>

#include "base/result.hpp"
#include "json/value.hpp"

namespace meshmq::json {

/// Strict: UTF-8 only, nothing after the value, at most Reader::depth_max levels. Of members with the
/// same name the last one counts. The result owns its memory. Errors give line and column.
Result<Value> parse_json(std::string_view text);

/// Always valid JSON. Numbers that were read from JSON keep their text, bytes that are not UTF-8 become
/// U+FFFD, and a missing value is written as "undefined", as in EMQ X.
void append_json(std::string& out, const Value& value);
std::string to_json(const Value& value);

/// The inside of a JSON string: escaped, without the quotes.
void append_json_escaped(std::string& out, std::string_view text);

}  // namespace meshmq::json
