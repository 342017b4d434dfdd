#pragma once
// The one check of UTF-8 strings and topic names, behind mqtt/utf8.hpp and topic/filter.hpp. The part for
// ASCII is inline, because every PUBLISH passes it.

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

#include "base/utf8.hpp"

namespace meshmq::text_check {

inline constexpr std::uint64_t ones = 0x0101010101010101ULL;
inline constexpr std::uint64_t high_bits = 0x8080808080808080ULL;

inline std::uint64_t load_word(const char* p) {
  std::uint64_t word;
  std::memcpy(&word, p, sizeof word);
  return word;
}

/// Bit 7 of some byte is set if a byte of the word is 0; never if none is. Other bits mean nothing.
constexpr std::uint64_t zero_bytes(std::uint64_t word) {
  return (word - ones) & ~word;
}

/// Bit 7 of some byte is set if one is NUL or not ASCII.
constexpr std::uint64_t odd_bytes(std::uint64_t word) {
  return word | zero_bytes(word);
}

/// Bit 7 of some byte is set if one is an ASCII control character, NUL among them.
constexpr std::uint64_t control_bytes(std::uint64_t word) {
  return ((word - ones * 0x20) & ~word) | zero_bytes(word ^ ones * 0x7F);
}

/// Bit 7 of some byte is set if one is a wildcard: `+` and `#` differ in bit 3 only.
constexpr std::uint64_t wildcard_bytes(std::uint64_t word) {
  static_assert(('#' | 0x08) == '+');
  return zero_bytes((word | ones * 0x08) ^ ones * '+');
}

constexpr bool is_plain_ascii(char c) {
  return static_cast<signed char>(c) > 0;
}

/// A word with the bytes of fewer than eight; some may appear twice, and what is left over is an innocent
/// letter.
inline std::uint64_t load_short(const char* p, std::size_t size) {
  if (size >= 4) {
    std::uint32_t front;
    std::uint32_t back;
    std::memcpy(&front, p, sizeof front);
    std::memcpy(&back, p + size - 4, sizeof back);
    return std::uint64_t{back} << 32 | front;
  }
  if (size == 0) return ones * 'a';
  const auto byte = [p](std::size_t i) { return std::uint64_t{static_cast<std::uint8_t>(p[i])}; };
  return (ones * 'a') << 24 | byte(0) << 16 | byte(size / 2) << 8 | byte(size - 1);
}

/// What a text is made of; bit 7 of any byte counts, as above.
struct Findings {
  std::uint64_t odd = 0;
  std::uint64_t control = 0;
  std::uint64_t wild = 0;

  void add(std::uint64_t word) {
    odd |= odd_bytes(word);
    control |= control_bytes(word);
    wild |= wildcard_bytes(word);
  }
};

inline Findings inspect(std::string_view text) {
  Findings findings;
  const char* p = text.data();
  const std::size_t size = text.size();
  if (size < 8) {
    findings.add(load_short(p, size));
    return findings;
  }
  for (std::size_t at = 0; at + 8 < size; at += 8) findings.add(load_word(p + at));
  // The last word overlaps the one before.
  findings.add(load_word(p + size - 8));
  return findings;
}

inline bool is_plain_ascii(const Findings& findings) {
  return (findings.odd & high_bits) == 0;
}

/// UTF-8 as MQTT has it: without U+0000.
bool is_well_formed(std::string_view text);
NameText judge_unicode(std::string_view name, bool has_ascii_control);

inline NameText judge(std::string_view name, const Findings& findings) {
  const bool has_control = (findings.control & high_bits) != 0;
  if (!is_plain_ascii(findings)) return judge_unicode(name, has_control);
  return has_control ? NameText::has_control : NameText::valid;
}

inline bool is_utf8(std::string_view text) {
  return is_plain_ascii(inspect(text)) || is_well_formed(text);
}

inline TopicText of_topic(std::string_view topic) {
  const Findings findings = inspect(topic);
  return {judge(topic, findings), (findings.wild & high_bits) != 0};
}

}  // namespace meshmq::text_check
