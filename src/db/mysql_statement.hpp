#pragma once
// The shape of a sink's MySQL statement. It is all inline, because a driver links nothing of the node.

#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace meshmq::db {

/// Recognizes plain INSERT, REPLACE and UPDATE statements. For anything else, `table` is empty.
class MysqlStatement {
 public:
  /// The column that gets a parameter as its whole value.
  struct Target {
    std::size_t parameter = 0;
    std::string column{};  ///< in lower case; empty: the table's column at `position`
    std::size_t position = 0;
  };

  explicit MysqlStatement(std::string_view sql) : sql_(sql) {
    if (split()) parse();
  }

  /// Whether one statement with several rows does the same as one statement for each.
  bool takes_many_rows() const { return !tuple_.empty(); }
  std::string for_rows(std::size_t count) const {
    std::string sql = sql_.substr(0, tuple_end_);
    for (std::size_t i = 1; i < count; ++i) sql.append(1, ',').append(tuple_);
    return sql.append(sql_, tuple_end_);
  }

  /// Without backticks, and in lower case.
  static std::string folded(std::string_view name) {
    std::string result;
    for (const char c : name) {
      if (c != '`') result += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    }
    return result;
  }

  std::string table;       ///< as it is written
  std::string table_name;  ///< folded, and without the database
  std::vector<Target> targets;
  std::size_t parameters = 0;

 private:
  struct Token {
    std::size_t begin = 0;
    std::size_t end = 0;
    std::size_t parameters_before = 0;
  };

  static bool is_word(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           c == '$' || static_cast<unsigned char>(c) > 127;
  }

  /// False if it has a comment, or a backslash, whose meaning depends on sql_mode.
  bool split() {
    for (std::size_t at = 0; (at = sql_.find_first_not_of(" \t\r\n", at)) != sql_.npos;
         at = tokens_.back().end) {
      const char c = sql_[at];
      if (c == '#' || sql_.compare(at, 2, "--") == 0 || sql_.compare(at, 2, "/*") == 0) return false;
      const std::size_t last = c == '\'' || c == '"' || c == '`' ? sql_.find(c, at + 1) : at;
      if (last == sql_.npos) return false;
      Token& token = tokens_.emplace_back(Token{at, last + 1, parameters});
      while (is_word(c) && is_word(sql_[token.end])) ++token.end;
      if (c == '?') ++parameters;
    }
    return sql_.find('\\') == sql_.npos;
  }

  std::string text(std::size_t first, std::size_t last) const {
    return last < tokens_.size() ? sql_.substr(tokens_[first].begin, tokens_[last].end - tokens_[first].begin)
                                 : "";
  }
  bool is(std::size_t at, std::initializer_list<std::string_view> words) const {
    const std::string token = text(at, at);
    return !token.starts_with('`') && std::ranges::count(words, folded(token)) != 0;
  }

  void parse() {
    if (!is(0, {"insert", "replace", "update"})) return;
    std::size_t at = 1;
    while (is(at, {"low_priority", "high_priority", "ignore", "into"})) ++at;
    const std::size_t name_end = is(at + 1, {"."}) ? at + 2 : at;
    if (!is(name_end + 1, {"(", "set", "value", "values"})) return;
    table = text(at, name_end);
    table_name = folded(text(name_end, name_end));
    at = name_end + 1;
    std::vector<std::string> columns;
    for (; is(at, {columns.empty() ? "(" : ","}); at += 2) columns.push_back(folded(text(at + 1, at + 1)));
    if (is(at, {")"})) ++at;
    if (is(at, {"value", "values"}) && is(at + 1, {"("})) parse_tuple(at + 1, columns);
    for (; at < tokens_.size(); ++at) {
      if (is(at, {"?"}) && is(at - 1, {"="}))
        targets.push_back({tokens_[at].parameters_before, folded(text(at - 2, at - 2))});
      // These could see the earlier rows.
      if (is(at, {"select", "returning", "last_insert_id", "row_count", "@"})) tuple_.clear();
    }
  }

  void parse_tuple(std::size_t open, std::span<const std::string> columns) {
    std::size_t position = 0;
    std::size_t at = open + 1;
    for (std::size_t depth = 0; depth > 0 || !is(at, {")"}); ++at) {
      if (at >= tokens_.size()) return;
      if (is(at, {"("})) ++depth;
      if (is(at, {")"})) --depth;
      if (depth == 0 && is(at, {","})) ++position;
      if (depth == 0 && is(at, {"?"}) && is(at - 1, {"(", ","}) && is(at + 1, {",", ")"}))
        targets.push_back(
            {tokens_[at].parameters_before, position < columns.size() ? columns[position] : "", position});
    }
    if (tokens_[at].parameters_before != parameters || !is(at + 1, {"", ";", "on", "as"})) return;
    tuple_ = text(open, at);
    tuple_end_ = tokens_[at].end;
  }

  std::string sql_;
  std::vector<Token> tokens_;
  std::string tuple_;
  std::size_t tuple_end_ = 0;
};

}  // namespace meshmq::db
