#include "hocon/scalars.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "base/text.hpp"

namespace meshmq::hocon {

namespace {

constexpr std::string_view triple_quote = R"(""")";
constexpr std::string_view units[] = {"ms", "MS", "kb", "KB", "mb", "MB", "gb", "GB", "b", "B",
                                      "d",  "D",  "h",  "H",  "m",  "M",  "s",  "S",  "%"};

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

std::string_view take_prefix(std::string_view& rest, std::size_t size) {
  const std::string_view prefix = rest.substr(0, size);
  rest.remove_prefix(prefix.size());
  return prefix;
}

std::string_view take_digits(std::string_view& rest) {
  return take_prefix(rest, rest.find_first_not_of("0123456789"));
}

std::optional<std::uint32_t> take_code_unit(std::string_view& rest) {
  if (rest.size() < 6 || !rest.starts_with("\\u")) return std::nullopt;
  std::uint32_t unit = 0;
  const std::string_view hex = take_prefix(rest, 6).substr(2);
  const char* const end = hex.data() + hex.size();
  return std::from_chars(hex.data(), end, unit, 16).ptr == end ? std::optional(unit) : std::nullopt;
}

bool take_unicode_escape(std::string_view& rest, std::string& text) {
  std::optional<std::uint32_t> code = take_code_unit(rest);
  if (!code || (*code >= 0xDC00 && *code < 0xE000)) return false;
  if (*code >= 0xD800 && *code < 0xDC00) {
    const auto low = take_code_unit(rest);
    if (!low || *low < 0xDC00 || *low >= 0xE000) return false;
    code = 0x10000 + ((*code - 0xD800) << 10) + (*low - 0xDC00);
  }
  constexpr std::uint32_t lead[] = {0, 0xC0, 0xE0, 0xF0};
  unsigned tail = *code < 0x80 ? 0 : *code < 0x800 ? 1 : *code < 0x10000 ? 2 : 3;
  text += static_cast<char>(lead[tail] | *code >> (6 * tail));
  while (tail-- > 0) text += static_cast<char>(0x80 | (*code >> (6 * tail) & 0x3F));
  return true;
}

/// An unknown escape keeps its backslash, which regular expressions rely on.
Result<std::string> take_quoted(std::string_view& rest) {
  constexpr std::string_view escapes = "\"\\bfnrt";
  constexpr std::string_view meanings = "\"\\\b\f\n\r\t";
  std::string text;
  rest.remove_prefix(1);
  while (!rest.empty() && rest.front() != '\n') {
    const std::size_t escape = rest.size() > 1 && rest[0] == '\\' ? escapes.find(rest[1]) : std::string::npos;
    if (escape != std::string::npos) {
      text += meanings[escape];
      rest.remove_prefix(2);
    } else if (rest.starts_with("\\u")) {
      if (!take_unicode_escape(rest, text)) return fail(Errc::malformed, "invalid \\u escape");
    } else if (const char c = take_prefix(rest, 1).front(); c != '"') {
      text += c;
    } else {
      return text;
    }
  }
  return fail(Errc::malformed, "the closing quote is missing");
}

/// Of what stands between `"""~` with its line break and `"""`.
std::string unindented(std::string_view block) {
  if (block.ends_with('~')) block.remove_suffix(1);
  std::vector<std::string_view> lines;
  for (std::size_t end = 0; (end = block.find('\n')) != std::string_view::npos; block.remove_prefix(end + 1))
    lines.push_back(block.substr(0, end));
  lines.push_back(block);
  std::size_t indent = std::string_view::npos;
  for (const std::string_view line : lines) indent = std::min(indent, line.find_first_not_of(' '));
  std::string text;
  for (const std::string_view line : lines) text.append(line.substr(std::min(indent, line.size()))) += '\n';
  text.pop_back();
  return text;
}

Result<std::string> take_triple_quoted(std::string_view& rest) {
  const std::size_t end = rest.find(triple_quote, triple_quote.size());
  if (end == std::string_view::npos) return fail(Errc::malformed, R"(the closing """ is missing)");
  const std::string_view block = take_prefix(rest, end).substr(triple_quote.size());
  rest.remove_prefix(triple_quote.size());
  return block.starts_with("~\n") ? unindented(block.substr(2)) : std::string(block);
}

std::string_view take_exponent(std::string_view& rest) {
  if (!rest.starts_with('e') && !rest.starts_with('E')) return {};
  std::string_view after = rest.substr(1);
  if (after.starts_with('+') || after.starts_with('-')) after.remove_prefix(1);
  return take_digits(after).empty() ? std::string_view() : take_prefix(rest, rest.size() - after.size());
}

/// A number, or a quantity with its unit, which is text.
std::optional<Value> take_number(std::string_view& rest) {
  const bool has_sign = rest.starts_with('-') || rest.starts_with('+');
  std::string text = has_sign && take_prefix(rest, 1) == "-" ? "-" : "";
  std::string_view whole = take_digits(rest);
  for (const std::string_view unit : units) {
    if (!has_sign && !whole.empty() && rest.starts_with(unit))
      return Value{.kind = Kind::text, .text = std::string(whole).append(take_prefix(rest, unit.size()))};
  }
  const bool has_fraction = rest.size() > 1 && rest[0] == '.' && is_digit(rest[1]);
  if (whole.empty() && !has_fraction) return std::nullopt;
  while (whole.starts_with('0')) whole.remove_prefix(1);
  text += whole.empty() ? "0" : whole;
  if (has_fraction) {
    text += take_prefix(rest, 1);
    text += take_digits(rest);
    text += take_exponent(rest);
  }
  if (std::string_view after = rest; !take_word(after).empty()) return std::nullopt;
  return Value{.kind = Kind::number, .text = std::move(text)};
}

Result<Value> take_reference(std::string_view& rest) {
  const bool is_optional = rest.starts_with("${?");
  rest.remove_prefix(is_optional ? 3 : 2);
  const std::string_view path = take_word(rest);
  if (path.empty() || take_prefix(rest, 1) != "}") return fail(Errc::malformed, "expected ${path.of.a.key}");
  return Value{.kind = is_optional ? Kind::optional_reference : Kind::reference, .text = std::string(path)};
}

}  // namespace

std::string_view take_word(std::string_view& rest) {
  const auto is_part = [](char c) {
    return is_letter(c) || is_digit(c) || std::string_view("_.@%-|").find(c) != std::string_view::npos;
  };
  return take_prefix(rest, static_cast<std::size_t>(std::ranges::find_if_not(rest, is_part) - rest.begin()));
}

Result<std::string> take_string(std::string_view& rest) {
  const std::string_view before = rest;
  auto text = rest.starts_with(triple_quote) ? take_triple_quoted(rest) : take_quoted(rest);
  if (text && find_no_utf8(before.substr(0, before.size() - rest.size())) != std::string_view::npos)
    return fail(Errc::malformed, "this string is not UTF-8: save the file as UTF-8");
  return text;
}

Result<Value> take_scalar(std::string_view& rest) {
  if (rest.starts_with("${")) return take_reference(rest);
  if (rest.starts_with('"')) {
    auto text = take_string(rest);
    if (!text) return tl::unexpected<Error>(std::move(text.error()));
    return Value{.kind = Kind::text, .text = std::move(*text)};
  }
  if (!rest.empty() && is_letter(rest.front())) {
    const std::string_view word = take_word(rest);
    if (word == "null") return Value{.kind = Kind::null};
    return Value{.kind = word == "true" || word == "false" ? Kind::boolean : Kind::text,
                 .text = std::string(word)};
  }
  if (rest.starts_with("\xE2\x80\x9C") || rest.starts_with("\xE2\x80\x9D") || rest.starts_with('\''))
    return fail(Errc::malformed, "strings need straight double quotes");
  if (auto number = take_number(rest)) return std::move(*number);
  return fail(Errc::malformed, "expected a value; paths, addresses and URLs need double quotes");
}

}  // namespace meshmq::hocon
