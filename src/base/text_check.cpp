#include "base/text_check.hpp"

namespace meshmq::text_check {

bool is_well_formed(std::string_view text) {
  std::size_t at = 0;
  while (at < text.size()) {
    if (text.size() - at >= 8 && (odd_bytes(load_word(text.data() + at)) & high_bits) == 0) {
      at += 8;
    } else if (is_plain_ascii(text[at])) {
      ++at;
    } else {
      const std::size_t length = text[at] == '\0' ? 0 : utf8_length(text.substr(at));
      if (length == 0) return false;
      at += length;
    }
  }
  return true;
}

namespace {

/// U+0080 to U+009F in a text that is well-formed: C2 is always the first of two bytes there.
bool has_c1_control(std::string_view text) {
  constexpr char first = '\xC2';
  for (std::size_t at = text.find(first); at != std::string_view::npos; at = text.find(first, at + 2)) {
    if (static_cast<std::uint8_t>(text[at + 1]) < 0xA0) return true;
  }
  return false;
}

/// U+FDD0 to U+FDEF, and the last two code points of each plane, in a text that is well-formed.
bool has_noncharacter(std::string_view text) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto first = static_cast<std::uint8_t>(text[at]);
    if (first < 0xEF) continue;
    std::uint32_t code = first & 0x0FU;
    for (const char next : text.substr(at + 1, first == 0xEF ? 2 : 3))
      code = code << 6 | (static_cast<std::uint8_t>(next) & 0x3FU);
    if ((code >= 0xFDD0 && code <= 0xFDEF) || (code & 0xFFFE) == 0xFFFE) return true;
  }
  return false;
}

}  // namespace

NameText judge_unicode(std::string_view name, bool has_ascii_control) {
  if (!is_well_formed(name)) return NameText::bad_utf8;
  if (has_ascii_control || has_c1_control(name)) return NameText::has_control;
  return has_noncharacter(name) ? NameText::has_noncharacter : NameText::valid;
}

}  // namespace meshmq::text_check
