#include "rule/language/interpreter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "rule/runtime/checked_call.hpp"
#include "rule/runtime/operators.hpp"

namespace meshmq::rule {

Value Interpreter::evaluate(const Expression& expression) {
  Value value = work_.spend(1) ? dispatch(expression) : Value();
  if (work_.failed() && !error_offset_) error_offset_ = expression.offset;
  return value;
}

bool Interpreter::holds(const Expression& condition) {
  const Value value = evaluate(condition);
  const bool absent = value.is_missing() || value.is_null();
  if (!value.is_bool() && !work_.failed() && !(absent && condition.kind == Expression::Kind::path)) {
    work_.stop(fmt::format("a condition must be true or false, not {}", value.kind_name()));
    error_offset_ = condition.offset;
  }
  return value.boolean() && !work_.failed();
}

bool Interpreter::passes_where(const Expression& condition) {
  in_where_ = true;
  const bool passes = holds(condition);
  in_where_ = false;
  return passes;
}

Value Interpreter::dispatch(const Expression& expression) {
  using Kind = Expression::Kind;
  const auto& operands = expression.operands;
  const auto operand_holds = [this](const Expression& operand) { return holds(operand); };
  switch (expression.kind) {
    case Kind::constant:
      return expression.value.view();
    case Kind::path:
      return read(expression.path);
    case Kind::list:
      return list(expression);
    case Kind::range:
      return range(expression);
    case Kind::negate:
      return apply_operator(Operator::subtract, 0, evaluate(operands[0]), dialect_, work_);
    case Kind::operation:
      return operation(expression);
    case Kind::in:
      return is_among(expression);
    case Kind::logical_not:
      return !evaluate(operands[0]).boolean(true);  // false for what is no boolean
    case Kind::logical_and:
      return std::all_of(operands.begin(), operands.end(), operand_holds);
    case Kind::logical_or:
      return std::any_of(operands.begin(), operands.end(), operand_holds);
    case Kind::case_when:
    case Kind::case_value:
      return case_expression(expression);
    case Kind::call:
      return call(expression);
    case Kind::error:
      return work_.stop(std::string(expression.value.text()));
  }
  return {};
}

Value Interpreter::operation(const Expression& expression) {
  Value result = evaluate(expression.operands[0]);
  for (std::size_t i = 0; i < expression.operators.size() && !work_.failed(); ++i) {
    result = apply_operator(expression.operators[i], result, evaluate(expression.operands[i + 1]), dialect_,
                            work_);
  }
  return result;
}

bool Interpreter::is_among(const Expression& expression) {
  const Value wanted = evaluate(expression.operands[0]);
  return std::any_of(
      expression.operands.begin() + 1, expression.operands.end(),
      [&](const Expression& candidate) { return identical(wanted, evaluate(candidate), work_); });
}

std::size_t Interpreter::push_arguments(const Expression& expression) {
  const std::size_t first = evaluation_.arguments.size();
  for (const Expression& operand : expression.operands) {
    Value value = evaluate(operand);
    evaluation_.arguments.push_back(std::move(value));
  }
  return first;
}

Value Interpreter::list(const Expression& expression) {
  const std::size_t first = push_arguments(expression);
  Value items = work_.list(std::span(evaluation_.arguments).subspan(first));
  evaluation_.arguments.resize(first);
  return items;
}

Value Interpreter::range(const Expression& expression) {
  const std::int64_t first = expression.operands[0].value.integer();
  const std::int64_t steps = expression.operands[1].value.integer() - first;
  std::vector<Value> items;
  for (std::int64_t i = 0; i <= steps && work_.spend(1); ++i) items.emplace_back(first + i);
  return work_.list(items);
}

Value Interpreter::case_expression(const Expression& expression) {
  const auto& operands = expression.operands;
  const bool compares = expression.kind == Expression::Kind::case_value;
  const Value subject = compares ? evaluate(operands[0]) : Value(true);
  for (std::size_t i = compares ? 1 : 0; i + 1 < operands.size(); i += 2) {
    if (identical(subject, evaluate(operands[i]), work_)) return evaluate(operands[i + 1]);
  }
  return evaluate(operands.back());
}

Value Interpreter::call(const Expression& expression) {
  const std::size_t first = push_arguments(expression);
  const std::span arguments = std::span(evaluation_.arguments).subspan(first);
  const Function& function = *expression.function;
  const Call invocation{function.name, arguments, expression.regex.get(), dialect_, input_,
                        environment_,  work_,     evaluation_.functions};
  Value result = checked_call(function, invocation, arguments);
  evaluation_.arguments.resize(first);
  return result;
}

}  // namespace meshmq::rule
