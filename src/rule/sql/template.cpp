#include "rule/sql/template.hpp"

#include <optional>

#include "base/scan.hpp"
#include "json/json.hpp"
#include "json/reader.hpp"
#include "rule/sql/decimals.hpp"
#include "rule/sql/limits.hpp"

namespace meshmq::rule {
namespace {

/// The path of what stands between `${` and `}`; nothing if that is no placeholder. EMQX 5 also allows `-`
/// and names in quotes, as in `${pub_props.'User-Property'}`.
std::optional<std::vector<std::string>> placeholder_path(std::string_view inside, Dialect dialect) {
  const bool v5 = dialect == Dialect::v5;
  std::vector<std::string> path;
  if (inside == ".") return path;
  if (inside.starts_with('.')) inside.remove_prefix(1);
  while (true) {
    std::size_t length = 0;
    if (v5 && (inside.starts_with('\'') || inside.starts_with('"'))) {
      length = inside.find(inside[0], 1);
      if (length == std::string_view::npos) return std::nullopt;
      path.emplace_back(inside.substr(1, length++ - 1));
    } else {
      while (length < inside.size() && (is_name_byte(inside[length]) || (v5 && inside[length] == '-')))
        ++length;
      if (length == 0) return std::nullopt;
      path.emplace_back(inside.substr(0, length));
    }
    if (length == inside.size()) return path;
    if (inside[length] != '.') return std::nullopt;
    inside.remove_prefix(length + 1);
  }
}

Value follow_path(const Value& value, std::span<const std::string> path) {
  if (path.empty()) return value.view();
  if (!value.is_text()) return follow_path(value[path[0]], path.subspan(1));
  json::Arena arena;
  Value decoded;
  if (!json::Reader(arena).read(value.text(), decoded, limits::steps) || !decoded.is_object()) return {};
  const Value found = follow_path(decoded, path);
  return Value(found);  // a copy, because the arena ends here
}

}  // namespace

void append_text(std::string& out, const Value& value, Dialect dialect) {
  if (value.is_text()) {
    out += value.text();
  } else if (value.is_missing()) {
    out += "undefined";
  } else if (value.is_real() && value.number_text().empty()) {
    append_decimals(out, value.real(), default_decimals(dialect));
  } else {
    json::append_json(out, value);
  }
}

std::string to_text(const Value& value, Dialect dialect) {
  std::string out;
  append_text(out, value, dialect);
  return out;
}

Value Template::Segment::lookup(const Value& columns) const {
  return follow_path(columns, path);
}

Template Template::parse(std::string_view text, Dialect dialect) {
  Template result;
  result.dialect_ = dialect;
  auto& parts = result.segments_;
  const auto add_literal = [&parts](std::string_view literal) {
    if (literal.empty()) return;
    if (parts.empty() || parts.back().placeholder) parts.emplace_back();
    parts.back().text += literal;
  };
  for (std::size_t open = text.find("${"); open != std::string_view::npos; open = text.find("${")) {
    add_literal(text.substr(0, open));
    text.remove_prefix(open);
    const std::size_t close = text.find_first_of("{}", 2);
    const bool closed = close != std::string_view::npos && text[close] == '}';
    auto path = closed ? placeholder_path(text.substr(2, close - 2), dialect) : std::nullopt;
    if (path) {
      parts.push_back(
          {.placeholder = true, .text = std::string(text.substr(0, close + 1)), .path = std::move(*path)});
      text.remove_prefix(close + 1);
    } else {
      add_literal("$");
      text.remove_prefix(dialect == Dialect::v5 && text.starts_with("${$}") ? 4 : 1);
    }
  }
  add_literal(text);
  return result;
}

Result<void> Template::render(std::string& out, const Value& columns, Escape escape) const {
  const std::size_t begin = out.size();
  for (const Segment& segment : segments_) {
    if (!segment.placeholder) {
      out += segment.text;
      continue;
    }
    const Value value = segment.lookup(columns);
    if (escape == nullptr) {
      append_text(out, value, dialect_);
    } else if (value.is_text()) {
      escape(out, value.text());
    } else {
      escape(out, to_text(value, dialect_));
    }
    if (out.size() - begin > limits::result_bytes) {
      return fail(Errc::limit_exceeded, "the rendered template exceeds the limit of " +
                                            std::to_string(limits::result_bytes >> 20) + " MiB");
    }
  }
  return {};
}

Result<std::string> Template::render(const Value& columns, Escape escape) const {
  std::string out;
  if (auto rendered = render(out, columns, escape); !rendered) return tl::unexpected(rendered.error());
  return out;
}

}  // namespace meshmq::rule
