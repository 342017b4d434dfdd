#include <fmt/format.h>
#include <re2/re2.h>

#include <memory>
#include <string>
#include <vector>

#include "base/printable.hpp"
#include "base/scan.hpp"
#include "rule/functions/library.hpp"
#include "rule/functions/lookup.hpp"

namespace meshmq::rule {

/// Matches bytes rather than characters, as EMQ X does.
class Regex {
 public:
  explicit Regex(std::string_view pattern)
      : re_(re2::StringPiece(pattern.data(), pattern.size()), options()) {}

  const RE2& re() const { return re_; }

 private:
  static RE2::Options options() {
    RE2::Options chosen(RE2::Latin1);
    chosen.set_log_errors(false);
    chosen.set_max_mem(limits::regex_bytes);
    return chosen;
  }

  RE2 re_;
};

Result<std::shared_ptr<const Regex>> compile_regex(std::string_view pattern) {
  auto regex = pattern.size() <= limits::statement_bytes ? std::make_shared<const Regex>(pattern) : nullptr;
  if (regex && regex->re().ok()) return regex;
  const RE2::ErrorCode code = regex ? regex->re().error_code() : RE2::ErrorPatternTooLarge;
  if (code == RE2::ErrorPatternTooLarge) {
    return fail(Errc::limit_exceeded,
                fmt::format("the regular expression exceeds the limit of {} KiB of text or {} MiB compiled",
                            limits::statement_bytes >> 10, limits::regex_bytes >> 20));
  }
  const bool pcre =
      code == RE2::ErrorBadPerlOp || code == RE2::ErrorBadEscape || code == RE2::ErrorBadNamedCapture;
  return fail(Errc::invalid_argument,
              fmt::format("invalid regular expression: {}{}", printable(shortened(regex->re().error(), 100)),
                          pcre ? " (RE2 has no look-around and no back references)" : ""));
}

namespace functions {
namespace {

using Groups = std::vector<re2::StringPiece>;

/// The second argument, compiled, after paying for one search through the first. nullptr after an error.
const RE2* regex_of(const Call& c) {
  constexpr std::size_t compile_steps = 10'000;
  std::shared_ptr<const Regex>& last = c.state.last_regex;
  if (c.regex == nullptr && (!last || last->re().pattern() != c.text(1))) {
    auto compiled = compile_regex(c.text(1));
    if (!compiled) c.stop(compiled.error().message);
    if (!c.work.spend(compile_steps)) return nullptr;
    last = std::move(*compiled);
  }
  const RE2& re = (c.regex != nullptr ? *c.regex : *last).re();
  return c.work.spend(c.text(0).size() * static_cast<std::size_t>(re.ProgramSize()) / 64) ? &re : nullptr;
}

bool search(const RE2& re, std::string_view text, std::size_t from, Groups& groups) {
  // RE2 reports a group that did not match with a null pointer, so the text must not have one.
  const re2::StringPiece subject(text.empty() ? "" : text.data(), text.size());
  return re.Match(subject, from, text.size(), RE2::UNANCHORED, groups.data(),
                  static_cast<int>(groups.size()));
}

Groups groups_of(const RE2& re) {
  return Groups(static_cast<std::size_t>(re.NumberOfCapturingGroups()) + 1);
}

/// Takes `1`, `g1` or `g{1}` from what follows a backslash.
std::optional<std::size_t> take_group_number(std::string_view& rest) {
  const std::size_t first = rest.starts_with("g{") ? 2 : rest.starts_with('g') ? 1 : 0;
  std::size_t end = first;
  std::size_t number = 0;
  for (; end < rest.size() && end < first + 6 && is_decimal(rest[end]); ++end)
    number = number * 10 + static_cast<std::size_t>(rest[end] - '0');
  if (end == first || (first == 2 && !rest.substr(end++).starts_with('}'))) return std::nullopt;
  rest.remove_prefix(end);
  return number;
}

void append_replacement(const Call& c, std::string& out, const Groups& groups) {
  for (std::string_view rest = c.text(2); !rest.empty() && c.work.has_room(out.size());) {
    const char first = rest[0];
    rest.remove_prefix(1);
    std::optional<std::size_t> group;
    if (first == '&') group = 0;
    if (first == '\\') group = take_group_number(rest);
    if (group) {
      if (*group < groups.size()) out += std::string_view(groups[*group].data(), groups[*group].size());
    } else if (first == '\\' && !rest.empty()) {
      out += rest[0];
      rest.remove_prefix(1);
    } else {
      out += first;
    }
  }
}

Value regex_match(const Call& c) {
  const RE2* re = regex_of(c);
  Groups none;
  return re != nullptr && search(*re, c.text(0), 0, none);
}

Value regex_replace(const Call& c) {
  const RE2* re = regex_of(c);
  if (re == nullptr) return {};
  const std::string_view text = c.text(0).empty() ? "" : c.text(0);
  Groups groups = groups_of(*re);
  std::string out;
  std::size_t copied = 0;
  for (std::size_t from = 0; from <= text.size() && search(*re, text, from, groups);) {
    // Some patterns read on to the end of the text for every match.
    if (!c.work.spend(groups.size() + c.text(2).size() / 8 + (text.size() - from) / 1024)) return {};
    const std::size_t begin = text.empty() ? 0 : static_cast<std::size_t>(groups[0].data() - text.data());
    out += text.substr(copied, begin - copied);
    append_replacement(c, out, groups);
    copied = begin + groups[0].size();
    from = copied + (groups[0].empty() ? 1 : 0);
  }
  return c.work.text(out.append(text.substr(copied)));
}

Value regex_extract(const Call& c) {
  const RE2* re = regex_of(c);
  if (re == nullptr) return {};
  Groups groups = groups_of(*re);
  if (!search(*re, c.text(0), 0, groups)) return Value::list();
  while (groups.back().data() == nullptr) groups.pop_back();
  std::vector<Value> texts;
  for (std::size_t i = 1; i < groups.size(); ++i)
    texts.push_back(Value::borrow({groups[i].data(), groups[i].size()}));
  return c.work.list(texts);
}

constexpr Function regex_table[] = {
    {"regex_match", "sr", regex_match},
    {"regex_replace", "srs", regex_replace},
    {"regex_extract", "sr", regex_extract},
};

}  // namespace

Table regex_functions() {
  return regex_table;
}

}  // namespace functions
}  // namespace meshmq::rule
