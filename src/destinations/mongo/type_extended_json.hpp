#pragma once
// States the BSON type of each value that libbson would not read correctly from plain JSON.
//
// Both functions copy malformed text unchanged, so that the driver rejects it and it becomes a dead letter.

#include <string>
#include <string_view>

namespace meshmq::rule {

/// The length of the longest prefix that is UTF-8, which may contain NUL.
std::size_t utf8_prefix_bytes(std::string_view text);

/// Strings that are not UTF-8 become binary, and numbers beyond int64 and double become Decimal128. With
/// `dates`, the results of mongo_date() become dates.
void append_with_bson_types(std::string& out, std::string_view json, bool dates);

/// Keeps objects such as `{"$code": "E12"}` from being read as BSON types, except dates.
void append_as_literal(std::string& out, std::string_view json);

}  // namespace meshmq::rule
