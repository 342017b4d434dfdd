#pragma once
// UTF-8 character boundaries, and what base/text_check.hpp finds in a text.

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace meshmq {

enum class NameText { valid, bad_utf8, has_control, has_noncharacter };

struct TopicText {
  NameText name;
  bool has_wildcard;  ///< meaningless if `name` is bad_utf8
};

inline std::uint8_t byte_at(std::string_view text, std::size_t at) {
  return static_cast<std::uint8_t>(text[at]);
}

/// Returns the length of the first character of the non-empty `text`, or 0 if it is invalid UTF-8.
std::size_t utf8_length(std::string_view text);

}  // namespace meshmq
