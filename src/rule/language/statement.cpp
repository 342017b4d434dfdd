// Parses the clauses of a statement.

#include "rule/sql/statement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/printable.hpp"
#include "rule/language/expression_parser.hpp"
#include "rule/language/lexer.hpp"
#include "rule/language/query.hpp"
#include "rule/sql/events.hpp"
#include "topic/filter.hpp"

namespace meshmq::rule {
namespace {

/// A filter such as `$events/#` names the events that it names in EMQX, and not those of the webhook plugin.
mqtt::EventMask events_matching(std::string_view filter) {
  using enum mqtt::EventKind;
  const mqtt::EventMask only_by_name = mask_of(client_connect) | mask_of(client_subscribe) |
                                       mask_of(client_unsubscribe) | mask_of(session_terminated);
  mqtt::EventMask events = 0;
  for (const EventType& type : event_types()) {
    if (topic::matches(filter, type.topic) || topic::matches(filter, type.topic_v5))
      events |= mask_of(type.kind);
  }
  return events & ~mask_of(message_publish) &
         (topic::has_wildcard(filter) ? ~only_by_name : ~mqtt::EventMask{0});
}

void add_once(std::vector<std::string>& names, std::string_view name) {
  if (std::find(names.begin(), names.end(), name) == names.end()) names.emplace_back(name);
}

/// Returns what is wrong with the name; empty if nothing is.
std::string add_to_from(From& from, std::string_view name) {
  const std::string shown = printable(shortened(name, 100));
  from.names.emplace_back(name);
  if (!topic::is_valid_filter(name)) return fmt::format("\"{}\" is not a valid topic filter", shown);
  if (name == "$events/message_publish")
    return "$events/message_publish never occurs; name a topic filter, such as \"#\"";
  if (name.starts_with("$events/")) {
    const mqtt::EventMask events = events_matching(name);
    if (events == 0) return fmt::format("unknown event {}", shown);
    from.events |= events;
  } else if (name.starts_with("$bridges/")) {
    const std::string_view source = name.substr(name.find('/') + 1);
    if (!source.starts_with("mqtt:") || source == "mqtt:" ||
        source.find_first_of("/*") != std::string_view::npos) {
      return fmt::format("unsupported source {}; name one MQTT source, as in $bridges/mqtt:NAME", shown);
    }
    add_once(from.sources, source);
  } else {
    add_once(from.filters, name);
  }
  return {};
}

void parse_from(Lexer& lexer, From& from) {
  do {
    const Token token = lexer.peek();
    if (token.kind != Token::Kind::quoted_name && token.kind != Token::Kind::string) {
      return lexer.expected("a topic filter or an event in double quotes");
    }
    if (const std::string problem = add_to_from(from, token.text); !problem.empty())
      return lexer.refuse(token.offset, problem);
    lexer.take();
  } while (lexer.accept(","));
}

/// Where a column without an alias goes.
Path default_target(const Expression& expression, std::size_t number) {
  if (expression.kind == Expression::Kind::path) {
    Path target = expression.path;
    std::erase_if(target.steps, [](const Step& step) { return step.kind == Step::Kind::slice; });
    return target;
  }
  const bool text = expression.kind == Expression::Kind::constant && expression.value.is_text();
  const std::string name = text ? std::string(expression.value.text()) : fmt::format("_v_{}", number);
  return {.root = name, .column = column_named(name)};
}

Field parse_field(Lexer& lexer, ExpressionParser& parser, std::size_t number) {
  if (lexer.accept("*")) return {.all = true};
  Field field{.expression = parser.expression()};
  const bool explicit_alias = lexer.accept("AS");
  const Token token = lexer.peek();
  field.aliased = token.kind == Token::Kind::name || token.kind == Token::Kind::quoted_name ||
                  (explicit_alias && token.kind == Token::Kind::string);
  if (explicit_alias && !field.aliased) lexer.expected("a name (a reserved word needs double quotes)");
  field.target = field.aliased ? parser.path(lexer.take().text) : default_target(field.expression, number);
  for (const Step& step : field.target.steps) {
    if (step.kind == Step::Kind::slice) lexer.refuse(token.offset, "an alias cannot contain a range");
  }
  return field;
}

std::vector<Field> parse_fields(Lexer& lexer, ExpressionParser& parser) {
  std::vector<Field> fields;
  do {
    fields.push_back(parse_field(lexer, parser, fields.size() + 1));
  } while (lexer.accept(","));
  return fields;
}

void parse_query(Lexer& lexer, Query& query) {
  ExpressionParser parser(lexer, query.dialect);
  query.foreach = lexer.accept("FOREACH");
  if (!query.foreach && !lexer.accept("SELECT")) lexer.expected("SELECT or FOREACH");
  const std::size_t fields_offset = lexer.peek().offset;
  query.fields = parse_fields(lexer, parser);
  if (query.foreach) {
    if (query.fields.back().all)
      lexer.refuse(fields_offset, "the last column of FOREACH must be an array, not *");
    if (lexer.accept("DO")) query.do_fields = parse_fields(lexer, parser);
    if (lexer.accept("INCASE")) query.incase = parser.condition();
  }
  lexer.expect("FROM");
  parse_from(lexer, query.from);
  if (lexer.accept("WHERE")) query.where = parser.condition();
  if (lexer.peek().kind != Token::Kind::end)
    lexer.expected(query.where ? "AND, OR or the end of the statement" : "WHERE or the end of the statement");
  query.reads_births = parser.reads_births();
}

}  // namespace

Result<Statement> Statement::parse(std::string_view sql, Dialect dialect) {
  Lexer lexer(sql);
  auto parsed = std::make_shared<Query>();
  parsed->dialect = dialect;
  parse_query(lexer, *parsed);
  if (lexer.error()) return tl::unexpected(*lexer.error());
  parsed->sql = sql;
  return Statement(std::move(parsed));
}

Dialect Statement::dialect() const {
  return query_->dialect;
}

const From& Statement::from() const {
  return query_->from;
}

bool Statement::selects_all() const {
  return query_->fields.size() == 1 && query_->fields[0].all && !query_->where;
}

bool Statement::reads_births() const {
  return query_->reads_births;
}

bool Statement::may_select(std::string_view column) const {
  const auto names = [&](const Field& field) { return field.target.root == column; };
  const std::vector<Field>& fields = query_->foreach ? query_->do_fields : query_->fields;
  if (std::ranges::any_of(fields, names) || column == "metadata") return true;
  if (!fields.empty() && std::ranges::none_of(fields, &Field::all)) return false;
  return column_named(column) != Column::none ||
         (query_->foreach && (column == "item" || std::ranges::any_of(query_->fields, names)));
}

bool Statement::is_foreach() const {
  return query_->foreach;
}

}  // namespace meshmq::rule
