#include "access/exact_names.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <cctype>

namespace meshmq::access {

namespace {

bool is_loosely_equal(std::string_view a, std::string_view b) {
  const auto unpadded = [](std::string_view text) { return text.substr(0, text.find_last_not_of(' ') + 1); };
  return std::ranges::equal(unpadded(a), unpadded(b), [](unsigned char x, unsigned char y) {
    return std::tolower(x) == std::tolower(y);
  });
}

}  // namespace

node::AuthAnswer inexact_name_answer(std::string_view backend) {
  return node::AuthAnswer::deny(
      mqtt::ReasonCode::not_authorized,
      fmt::format("the name is stored with another spelling (see auth.{}.exact_names)", backend));
}

std::string with_exact_conditions(const std::string& statement, std::string_view test) {
  static const std::string column = R"re(([\w.`"]*[a-z_`"][\w`"]*))re";
  static const std::string name =
      R"re(('%[uc]'|'\$\{(?:username|clientid)\}'|\$\{(?:username|clientid)\}))re";
  // Only a whole condition: an operator on either side would bind differently within parentheses.
  static const std::string before = R"re((?i)((?:\b(?:where|and|or|on)\b|\()\s*))re";
  static const std::string after = R"re((\s*(?:$|[);]|(?:and|or|limit|order|group|union|for)\b)))re";
  static const RE2 column_first(before + column + R"(\s*=\s*)" + name + after);
  static const RE2 column_last(before + name + R"(\s*=\s*)" + column + after);
  const auto rewrite = [&](const char* left, const char* right) {
    return fmt::format(R"(\1({} = {} and {})\4)", left, right, fmt::format(fmt::runtime(test), left, right));
  };
  std::string text = statement;
  // A match consumes the `and` before the next condition, so every second one needs another pass. A rewritten
  // condition is hidden from that pass by a mark behind its parenthesis.
  for (const auto& [pattern, replacement] : {std::pair(&column_first, rewrite(R"(\2)", R"(\3)")),
                                             std::pair(&column_last, rewrite(R"(\3)", R"(\2)"))}) {
    std::string marked = replacement;
    marked.insert(3, 1, '\x01');
    while (RE2::GlobalReplace(&text, *pattern, marked) > 0) continue;
  }
  std::erase(text, '\x01');
  return text;
}

void widen_deny_rows(db::Rows& rows, const std::string* username, const std::string* client_id) {
  const auto widen = [](db::Cell& cell, const std::string* name) {
    if (name != nullptr && !name->empty() && !cell.empty() && !cell[0].empty() &&
        is_loosely_equal(cell[0], *name))
      cell[0] = *name;
  };
  for (db::Row& row : rows) {
    if (row.size() < 4 || (row[0] != db::Cell{"0"} && row[0] != db::Cell{"f"})) continue;
    if (row[2] != db::Cell{"$all"}) widen(row[2], username);
    widen(row[3], client_id);
  }
}

std::vector<std::string> name_attributes(const std::string& search) {
  static const RE2 comparison(R"(([\w.;-]+)\s*=\s*\$\{user\}(?:[,+)]|$))");
  std::vector<std::string> attributes;
  re2::StringPiece rest(search);
  for (std::string attribute; RE2::FindAndConsume(&rest, comparison, &attribute);)
    attributes.push_back(attribute);
  return attributes;
}

bool lacks_name(std::span<const db::Cell> cells, std::string_view name) {
  const auto holds_it = [&](const db::Cell& cell) { return std::ranges::find(cell, name) != cell.end(); };
  return std::ranges::any_of(cells, [](const db::Cell& cell) { return !cell.empty(); }) &&
         std::ranges::none_of(cells, holds_it);
}

}  // namespace meshmq::access
