#pragma once
// Small tools for reading text, shared by JSON, the SQL parser and the functions.

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace meshmq::rule {

constexpr bool is_decimal(char c) {
  return c >= '0' && c <= '9';
}

constexpr bool is_name_byte(char c) {
  return is_decimal(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
}

/// -1 if it is no hexadecimal digit.
constexpr int hex_digit_value(char c) {
  if (is_decimal(c)) return c - '0';
  const int lower = c | 0x20;
  return lower >= 'a' && lower <= 'f' ? lower - 'a' + 10 : -1;
}

inline void append_utf8(std::string& out, std::uint32_t code) {
  const int following = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  constexpr std::uint32_t lead[] = {0x00, 0xC0, 0xE0, 0xF0};
  out += static_cast<char>(lead[following] | code >> (6 * following));
  for (int i = following - 1; i >= 0; --i) out += static_cast<char>(0x80 | (code >> (6 * i) & 0x3F));
}

/// The first byte that a JSON string cannot simply contain: a quote, a backslash, a control character, or one
/// that is not ASCII. Tests eight bytes at a time.
inline const char* skip_plain_json(const char* at, const char* end) {
  constexpr std::uint64_t ones = 0x0101010101010101;
  while (std::endian::native == std::endian::little && end - at >= 8) {
    std::uint64_t word = 0;
    std::memcpy(&word, at, 8);
    // A borrow can mark later bytes wrongly, but never the first.
    const std::uint64_t marks =
        (((word ^ (ones * '"')) - ones) | ((word ^ (ones * '\\')) - ones) | (word - ones * 0x20) | word) &
        (ones * 0x80);
    if (marks != 0) return at + std::countr_zero(marks) / 8;
    at += 8;
  }
  while (at != end && static_cast<signed char>(*at) >= 0x20 && *at != '"' && *at != '\\') ++at;
  return at;
}

/// `line 2, column 7`; columns count characters.
inline std::string position_in(std::string_view text, std::size_t offset) {
  const std::string_view before = text.substr(0, offset);
  const std::string_view line = before.substr(before.rfind('\n') + 1);
  const auto column = std::count_if(line.begin(), line.end(), [](char c) { return (c & 0xC0) != 0x80; });
  return "line " + std::to_string(std::count(before.begin(), before.end(), '\n') + 1) + ", column " +
         std::to_string(column + 1);
}

}  // namespace meshmq::rule
