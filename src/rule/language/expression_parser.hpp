#pragma once
// Parses the values, conditions and paths of a statement.

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "rule/language/lexer.hpp"
#include "rule/language/query.hpp"

namespace meshmq::rule {

/// Errors go to the lexer; what is returned after one has no meaning.
class ExpressionParser {
 public:
  ExpressionParser(Lexer& lexer, Dialect dialect) : lexer_(lexer), dialect_(dialect) {}

  Expression expression();
  Expression condition() { return as_condition(expression()); }
  /// After its first name.
  Path path(std::string_view root);
  /// Whether a function that was parsed so far needs Environment::births.
  bool reads_births() const { return reads_births_; }

 private:
  using Rule = Expression (ExpressionParser::*)();

  Expression nested(Rule rule);
  Expression connective(std::string_view word, Expression::Kind kind, Rule operand);
  Expression disjunction();
  Expression conjunction();
  Expression negation();
  Expression comparison();
  Expression membership(Expression value);
  Expression chain(Operator first, Operator last, Rule operand);
  Expression sum() { return chain(Operator::add, Operator::subtract, &ExpressionParser::product); }
  Expression product() { return chain(Operator::multiply, Operator::mod, &ExpressionParser::signed_value); }
  Expression signed_value();
  Expression primary();
  Expression number(std::string_view sign);
  Expression list_or_range();
  Expression case_expression();
  Expression call(const Token& name);
  Step subscript();

  std::optional<Operator> accept_operator(Operator first, Operator last);
  void append_items(std::vector<Expression>& items, std::string_view closing);
  Expression start(Expression::Kind kind) const { return {.kind = kind, .offset = lexer_.peek().offset}; }
  Expression as_condition(Expression parsed) const;
  Expression negated(Expression operand, std::size_t offset) const;

  Lexer& lexer_;
  Dialect dialect_;
  std::size_t depth_ = 0;
  std::size_t regexes_ = 0;
  bool reads_births_ = false;
};

}  // namespace meshmq::rule
