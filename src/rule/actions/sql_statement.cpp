#include "rule/actions/sql_statement.hpp"

#include <fmt/format.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "rule/actions/field_template.hpp"
#include "rule/actions/params.hpp"

namespace meshmq::rule {

namespace {

class SqlFormat final : public RecordFormat {
 public:
  SqlFormat(std::string statement, std::vector<Template::Segment> parameters, SqlServer server,
            Dialect dialect)
      : statement_(std::move(statement)),
        parameters_(std::move(parameters)),
        server_(server),
        dialect_(dialect) {}

  bool reads_only_placeholders() const override { return true; }

  Result<mqtt::QoS> render(const ActionInput& input, RecordWriter& out) const override {
    std::string scratch;
    out.add(statement_);
    for (const Template::Segment& parameter : parameters_) {
      const Value value = placeholder_value(parameter, input);
      if (value.is_missing() || value.is_null()) {
        out.add_null();
      } else if (value.is_text()) {
        out.add(value.text());
      } else if (value.is_bool() && server_ == SqlServer::mysql) {
        out.add(value.boolean() ? "1" : "0");
      } else {
        scratch.clear();
        append_text(scratch, value, dialect_);
        out.add(scratch);
      }
    }
    return mqtt::QoS::at_least_once;
  }

  std::string_view statement() const override { return statement_; }

 private:
  std::string statement_;
  std::vector<Template::Segment> parameters_;
  SqlServer server_;
  Dialect dialect_;
};

/// The quote or comment that is open at the end of a statement's beginning.
struct SqlContext {
  std::string_view closer{};  ///< empty: none is open
  std::size_t begin = 0;      ///< of its content
};

SqlContext sql_context(std::string_view sql, SqlServer server) {
  constexpr std::pair<std::string_view, std::string_view> pairs[] = {
      {"'", "'"}, {"\"", "\""}, {"`", "`"}, {"--", "\n"}, {"/*", "*/"}};
  SqlContext context;
  for (std::size_t i = 0; i < sql.size(); ++i) {
    const std::string_view rest = sql.substr(i);
    if (context.closer.empty()) {
      for (const auto& [opener, closer] : pairs) {
        if (rest.starts_with(opener)) context = {closer, i + opener.size()};
      }
    } else if (rest.starts_with("''") && context.closer == "'") {
      ++i;
    } else if (rest.starts_with(context.closer)) {
      i += std::exchange(context, {}).closer.size() - 1;
    } else if (rest[0] == '\\' && server == SqlServer::mysql) {
      ++i;
    }
  }
  return context;
}

}  // namespace

Result<RecordFormatPtr> compile_sql_statement(std::string_view sql, SqlServer server, Dialect dialect) {
  if (sql.find_first_not_of(" \t\r\n") == std::string_view::npos || sql.find('\0') != std::string_view::npos)
    return bad_param("sql", "expected an SQL statement");
  const Template parsed = Template::parse(sql, dialect);
  const auto segments = parsed.segments();
  std::string statement;
  std::vector<Template::Segment> parameters;
  bool drops_quote = false;
  for (std::size_t i = 0; i < segments.size(); ++i) {
    if (!segments[i].placeholder) {
      statement.append(segments[i].text, std::exchange(drops_quote, false) ? 1 : 0);
      continue;
    }
    const SqlContext context = sql_context(statement, server);
    if (context.closer == "\n" || context.closer == "*/") continue;
    const std::string_view next = i + 1 < segments.size() ? segments[i + 1].text : std::string_view();
    drops_quote = context.closer == "'" && context.begin == statement.size() && next.starts_with('\'') &&
                  !next.starts_with("''");
    if (drops_quote) statement.pop_back();
    if (!drops_quote && !context.closer.empty())
      return bad_param("sql", fmt::format("{} is part of a quoted text, where it cannot be bound as a "
                                          "parameter; build the text in the rule's SELECT or with concat()",
                                          segments[i].text));
    parameters.push_back(segments[i]);
    statement += server == SqlServer::pgsql ? fmt::format("${}", parameters.size()) : "?";
  }
  if (const std::size_t at = statement.find("${"); at != std::string::npos)
    return bad_param("sql", statement.substr(at, statement.find('}', at) + 1 - at) +
                                " is not a valid placeholder; give the value a name in the rule's SELECT");
  return std::make_shared<SqlFormat>(std::move(statement), std::move(parameters), server, dialect);
}

}  // namespace meshmq::rule
