#include "rule/attributes/attribute_expression.hpp"

#include <fmt/format.h>

#include <optional>
#include <vector>

#include "rule/attributes/attribute_functions.hpp"
#include "rule/attributes/attribute_parser.hpp"
#include "rule/runtime/checked_call.hpp"
#include "rule/sql/template.hpp"

namespace meshmq::rule {

namespace {

bool is_false_claim(const Value& value) {
  for (const std::string_view word : {"false", "False", "FALSE", "0"}) {
    if (value.text() == word) return true;
  }
  return value.real(1) == 0 || (value.is_object() && value.size() == 0);
}

void collect_variable_names(const AttributeTerm& term, std::vector<std::string>& names) {
  if (term.kind == AttributeTerm::Kind::variable) names.emplace_back(term.value.text());
  for (const AttributeTerm& operand : term.operands) collect_variable_names(operand, names);
}

class AttributeEvaluation {
 public:
  AttributeEvaluation(const Value& variables, const Environment& environment, bool of_claims = false)
      : of_claims_(of_claims),
        variables_(variables),
        environment_(environment),
        input_(variables, environment, work_) {}

  Result<std::string> text_of(const AttributeTerm& root) {
    const Outcome value = evaluate(root);
    if (work_.failed()) return tl::unexpected(work_.error());
    if (!value) return fail(Errc::not_found, "a variable is not set");
    if (is_empty_value(*value)) return std::string();
    if (value->is_list() || value->is_object())
      return fail(Errc::invalid_argument, fmt::format("the result is {}, not a string", value->kind_name()));
    return to_text(*value, Dialect::v5);
  }

 private:
  using Kind = AttributeTerm::Kind;
  /// Nothing: the term needs a variable that is not set.
  using Outcome = std::optional<Value>;

  Outcome evaluate(const AttributeTerm& term) {
    switch (term.kind) {
      case Kind::literal:
        return term.value.view();
      case Kind::variable: {
        const std::string_view name = term.value.text();
        const Value& found = of_claims_ ? variables_[name] : variables_.at_path(name);
        return found.is_missing() ? Outcome() : found.view();
      }
      case Kind::coalesce:
        return coalesce(term);
      case Kind::iif: {
        const Value condition = value_or_empty(term.operands[0]);
        if (of_claims_ && is_false_claim(condition)) return evaluate(term.operands[2]);
        return evaluate(term.operands[condition.boolean(!is_empty_value(condition)) ? 1 : 2]);
      }
      case Kind::is_empty:
        return Value(is_empty_value(value_or_empty(term.operands[0])));
      default:
        return apply(term);
    }
  }

  Value value_or_empty(const AttributeTerm& term) { return evaluate(term).value_or(Value::borrow("")); }

  /// The first value that is not empty, of the operands or of a single array.
  Value coalesce(const AttributeTerm& term) {
    const bool single = term.kind == Kind::coalesce && term.operands.size() == 1;
    if (single && term.operands[0].kind == Kind::array) return coalesce(term.operands[0]);
    for (const AttributeTerm& operand : term.operands) {
      const Value value = value_or_empty(operand);
      for (const Value& candidate : single&& value.is_list() ? value.items() : std::span(&value, 1)) {
        if (!is_empty_value(candidate)) return candidate.view();
      }
    }
    return Value::borrow("");
  }

  /// An array or a call.
  Outcome apply(const AttributeTerm& term) {
    std::vector<Value> values;
    for (const AttributeTerm& operand : term.operands) {
      Outcome value = evaluate(operand);
      if (!value) return value;
      values.push_back(*std::move(value));
    }
    if (term.kind == Kind::array) return work_.list(values);
    for (std::size_t i = 0; of_claims_ && i < values.size(); ++i) {
      if (term.function->type_of(i) == 'a' && values[i].is_text())
        values[i] = work_.list(std::span(&values[i], 1));
    }
    const Call call{
        term.function->name, values, term.regex.get(), Dialect::v5, input_, environment_, work_, state_};
    return checked_call(*term.function, call, values);
  }

  const bool of_claims_;
  const Value& variables_;
  const Environment& environment_;
  Workspace work_;
  Input input_;
  FunctionState state_;
};

}  // namespace

Result<AttributeExpression> AttributeExpression::parse(std::string_view text) {
  return from_root(parse_attribute_term(text, AttributeScope::client));
}

Result<AttributeExpression> AttributeExpression::from_root(Result<AttributeTerm> root) {
  if (!root) return tl::unexpected(root.error());
  return AttributeExpression(std::make_shared<const AttributeTerm>(*std::move(root)));
}

Result<std::string> AttributeExpression::evaluate(const Value& variables,
                                                  const Environment& environment) const {
  return AttributeEvaluation(variables, environment).text_of(*root_);
}

Result<AttributeExpression> AttributeExpression::parse_precondition(std::string_view text) {
  return from_root(parse_attribute_term(text, AttributeScope::precondition));
}

Result<AttributeExpression> AttributeExpression::parse_with_any_variables(std::string_view text) {
  return from_root(parse_attribute_term(text, AttributeScope::any));
}

Result<std::string> AttributeExpression::evaluate_claims(const Value& claims,
                                                         const Environment& environment) const {
  return AttributeEvaluation(claims, environment, /*of_claims=*/true).text_of(*root_);
}

std::vector<std::string> AttributeExpression::variable_names() const {
  std::vector<std::string> names;
  collect_variable_names(*root_, names);
  return names;
}

}  // namespace meshmq::rule
