#include "hocon/reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "hocon/scalars.hpp"
#include "hocon/substitution.hpp"

namespace meshmq::hocon {

namespace {

/// What the files of one document share.
struct Document {
  const Includer& includer;
  Budget budget{};
  std::size_t includes = 0;
};

/// Removes blanks and comments, and line breaks too if `lines` is set.
void skip_blanks(std::string_view& rest, bool lines) {
  while (true) {
    if (rest.starts_with(' ') || rest.starts_with('\t') || (lines && rest.starts_with('\n'))) {
      rest.remove_prefix(1);
    } else if (rest.starts_with("\xC2\xA0")) {  // no-break space
      rest.remove_prefix(2);
    } else if (rest.starts_with("\xEF\xBB\xBF")) {  // the byte-order mark of a file that was appended
      rest.remove_prefix(3);
    } else if (rest == "\x1A") {  // `copy` on Windows ends a file with it
      rest.remove_prefix(1);
    } else if (rest.starts_with('#') || rest.starts_with("//")) {
      rest.remove_prefix(std::min(rest.find('\n'), rest.size()));
    } else {
      return;
    }
  }
}

bool take_text(std::string_view& rest, std::string_view text) {
  if (!rest.starts_with(text)) return false;
  rest.remove_prefix(text.size());
  return true;
}

/// `a.b."c.d"` and the `=` or `:` after it, which may be left out before `{`.
std::optional<std::vector<std::string>> take_key(std::string_view& rest) {
  std::vector<std::string> keys(1);
  while (keys.size() <= depth_max) {
    if (rest.starts_with('"')) {
      const auto text = take_string(rest);
      if (!text) return std::nullopt;
      keys.back() += *text;
      continue;
    }
    const std::string_view word = take_word(rest);
    if (word.empty()) break;
    for (const char c : word) {
      if (c != '.') {
        keys.back() += c;
      } else if (keys.size() <= depth_max) {
        keys.emplace_back();
      }
    }
  }
  skip_blanks(rest, true);
  if (std::ranges::any_of(keys, &std::string::empty)) return std::nullopt;
  if (!take_text(rest, "=") && !take_text(rest, ":") && !rest.starts_with('{')) return std::nullopt;
  return keys;
}

/// Reads one file. `depth` counts the values and includes around what is read.
class Parser {
 public:
  /// The origins of a variable's values have no line.
  Parser(Document& document, std::string_view text, const std::string& path, bool has_lines)
      : document_(document), rest_(text), counted_(text.data()), path_(path), has_lines_(has_lines) {}

  static Result<void> read_file(Document& document, const File& file, Value& object, std::size_t depth) {
    if (auto paid = document.budget.spend(0, file.bytes.size(), file.path + ":1"); !paid) return paid;
    const std::string text = plain_text(file.bytes);
    return Parser(document, text, file.path, true).top_level(object, depth);
  }

  Result<void> only_value(Value& value) {
    if (auto parsed = parse_value(value, 1, false); !parsed) return parsed;
    return expect_end();
  }

 private:
  Result<void> top_level(Value& object, std::size_t depth) {
    skip_blanks(rest_, true);
    const bool has_braces = take_text(rest_, "{");
    if (auto parsed = parse_members(object, depth, has_braces); !parsed) return parsed;
    return expect_end();
  }

  Result<void> expect_end() {
    skip_blanks(rest_, true);
    return rest_.empty() ? Result<void>() : error("expected the end of the file");
  }

  Result<void> parse_members(Value& object, std::size_t depth, bool has_braces) {
    const std::string opened = origin();
    while (true) {
      skip_blanks(rest_, true);
      if (has_braces ? take_text(rest_, "}") : rest_.empty()) return {};
      if (rest_.empty()) return fail(Errc::malformed, opened + ": this { is never closed");
      if (auto parsed = parse_member(object, depth); !parsed) return parsed;
      skip_blanks(rest_, true);
      take_text(rest_, ",");
    }
  }

  Result<void> parse_member(Value& object, std::size_t depth) {
    std::string_view after = rest_;
    const auto keys = take_key(after);
    if (!keys) {
      after = rest_;
      if (depth == 0 && object.items.empty() && rest_.starts_with('"'))
        return error(
            "expected `key = value`; if the lines are quoted, as in a spreadsheet export: save it as plain "
            "text");
      if (take_word(after) != "include")
        return error("expected `key = value`; paths, addresses and URLs need double quotes");
      rest_ = after;
      return parse_include(object, depth);
    }
    if (auto paid = document_.budget.spend(keys->size() - 1, 0, origin()); !paid) return paid;
    rest_ = after;
    Value value;
    if (auto parsed = parse_value(value, depth + keys->size(), true); !parsed) return parsed;
    return merge(object, nested(*keys, std::move(value)));
  }

  Result<void> parse_include(Value& object, std::size_t depth) {
    skip_blanks(rest_, false);
    const bool is_required = take_text(rest_, "required(");
    const auto name = take_scalar(rest_);
    if (!name || name->kind != Kind::text || (is_required && !take_text(rest_, ")")))
      return error(R"(expected include "file" or include required("file"))");
    if (++document_.includes > includes_max || depth >= depth_max) {
      return error(fmt::format("includes form a loop, number more than {} or are nested more than {} deep",
                               includes_max, depth_max));
    }
    const Result<File> file = document_.includer ? document_.includer(name->text, path_)
                                                 : fail(Errc::not_found, "cannot include " + name->text);
    if (file) return read_file(document_, *file, object, depth + 1);
    return file.error().code == Errc::not_found && !is_required ? Result<void>()
                                                                : error(file.error().message);
  }

  /// One part, or several on one line.
  Result<void> parse_value(Value& value, std::size_t depth, bool in_object) {
    skip_blanks(rest_, true);
    if (depth > depth_max) return error(fmt::format("values are nested more than {} deep", depth_max));
    value = {.kind = Kind::concatenation, .origin = origin()};
    do {
      if (auto parsed = parse_part(value.items.emplace_back(), depth); !parsed) return parsed;
    } while (continues(value.items.back(), in_object));
    if (value.items.size() == 1) value = Value(std::move(value.items.front()));
    return {};
  }

  bool continues(const Value& last, bool in_object) {
    if (last.kind == Kind::null || last.kind == Kind::boolean || last.kind == Kind::number) return false;
    const std::size_t size = rest_.size();
    skip_blanks(rest_, false);
    if (rest_.empty() || std::string_view("\n,]}").find(rest_.front()) != std::string_view::npos)
      return false;
    // In `{a = b c = d}`, c begins the next member.
    std::string_view after = rest_;
    const bool is_apart = rest_.size() < size || last.kind != Kind::text;
    return !(in_object && is_apart && take_key(after));
  }

  Result<void> parse_part(Value& value, std::size_t depth) {
    value.origin = origin();
    if (auto paid = document_.budget.spend(1, 0, value.origin); !paid) return paid;
    if (take_text(rest_, "{")) return parse_members(value, depth, true);
    if (take_text(rest_, "[")) return parse_elements(value, depth);
    auto scalar = take_scalar(rest_);
    if (!scalar) return fail(Errc::malformed, value.origin + ": " + scalar.error().message);
    value.kind = scalar->kind;
    value.text = std::move(scalar->text);
    return {};
  }

  Result<void> parse_elements(Value& list, std::size_t depth) {
    list.kind = Kind::list;
    while (true) {
      skip_blanks(rest_, true);
      if (take_text(rest_, "]")) return {};
      if (rest_.empty()) return fail(Errc::malformed, list.origin + ": this [ is never closed");
      if (auto parsed = parse_value(list.items.emplace_back(), depth + 1, false); !parsed) return parsed;
      skip_blanks(rest_, true);
      take_text(rest_, ",");
    }
  }

  std::string origin() {
    line_ += std::count(std::exchange(counted_, rest_.data()), rest_.data(), '\n');
    return has_lines_ ? fmt::format("{}:{}", path_, line_) : path_;
  }

  /// Does not quote the line, which may hold a secret.
  Result<void> error(std::string_view what) {
    return fail(Errc::malformed, fmt::format("{}: {}", origin(), what));
  }

  Document& document_;
  std::string_view rest_;
  const char* counted_;  ///< line_ is the line of this character
  std::ptrdiff_t line_ = 1;
  const std::string& path_;
  bool has_lines_;
};

}  // namespace

Result<Value> read(std::span<const File> files, const Includer& includer) {
  Document document{includer};
  Value root;
  for (const File& file : files) {
    auto parsed = Parser::read_file(document, file, root, 0);
    if (!parsed) return tl::unexpected<Error>(std::move(parsed.error()));
  }
  auto resolved = substitute(root, document.budget);
  if (!resolved) return tl::unexpected<Error>(std::move(resolved.error()));
  return root;
}

Result<Value> read(const File& file, const Includer& includer) {
  return read(std::span(&file, 1), includer);
}

Value read_variable(std::string_view text, const std::string& origin) {
  const Includer none;
  Document document{none};
  Value value;
  const bool is_hocon = Parser(document, text, origin, false).only_value(value) &&
                        substitute(value, document.budget) && !value.is_pending();
  if (!is_hocon) return {.kind = Kind::text, .text = std::string(text), .origin = origin};
  return value;
}

}  // namespace meshmq::hocon
