#pragma once
// Strings as sequences of Unicode code points. A byte that is not UTF-8 counts as one character.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace meshmq::rule::functions {

/// Removes the first character of a text that is not empty, and returns it.
std::string_view take_character(std::string_view& text);
std::uint32_t code_point(std::string_view character);
std::size_t count_characters(std::string_view text);
std::string_view skip_characters(std::string_view text, std::size_t count);
bool is_utf8(std::string_view text);

/// By Unicode's one-to-one case pairs, independent of any locale.
std::string change_case(std::string_view text, bool to_upper);

}  // namespace meshmq::rule::functions
