#pragma once
// The groups of SQL functions, and what they share.

#include <span>
#include <string>
#include <string_view>

#include "compression/compression.hpp"
#include "rule/runtime/function.hpp"

namespace meshmq::rule::functions {

using Table = std::span<const Function>;

Table math_functions();
Table bit_functions();
Table type_functions();
Table string_functions();
Table regex_functions();
Table erlang_functions();
Table collection_functions();
Table encoding_functions();
Table time_functions();
Table context_functions();
Table sparkplug_functions();

/// Calls `visit(const Function&)` for all of them.
template <class Visit>
void for_each_function(Visit&& visit) {
  for (const Table table :
       {math_functions(), bit_functions(), type_functions(), string_functions(), regex_functions(),
        erlang_functions(), collection_functions(), encoding_functions(), time_functions(),
        context_functions(), sparkplug_functions()}) {
    for (const Function& function : table) visit(function);
  }
}

/// The value as templates write it. Empty after an error.
std::string text_of(const Call& call, const Value& value);
/// A whole float as an integer.
Value whole_number(const Call& call, double number);
std::string to_hex(std::string_view bytes, bool upper_case);

/// Fails beyond limits::decompressed_bytes.
Value inflated_text(const Call& c, std::string_view bytes, compression::Format format);

}  // namespace meshmq::rule::functions
