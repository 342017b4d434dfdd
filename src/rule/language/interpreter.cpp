#include "rule/language/interpreter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "rule/runtime/checked_call.hpp"
#include "rule/runtime/operators.hpp"

namespace meshmq::rule {

namespace {

/// 1 is the first item and -1 the last. Nothing if there is no such item.
std::optional<std::size_t> item_position(const Value& index, std::size_t size) {
  const std::int64_t number = index.integer();
  const auto count = static_cast<std::int64_t>(size);
  if (number == 0 || number > count || number < -count) return std::nullopt;
  return static_cast<std::size_t>(number > 0 ? number - 1 : count + number);
}

}  // namespace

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

// ---------------------------------------------------------------- paths

const Value* Interpreter::find_in_scope(const Path& path) {
  const auto& scope = evaluation_.scope;
  work_.spend(scope.size() / 16);
  const auto found =
      std::find_if(scope.rbegin(), scope.rend(), [&](const Member& m) { return m.name() == path.root; });
  return found != scope.rend() ? &found->value : nullptr;
}

Value Interpreter::root_of(const Path& path) {
  const Value* defined = find_in_scope(path);
  return defined != nullptr ? defined->view() : input_.get(path.column, path.root);
}

Value Interpreter::read(const Path& path) {
  const Value* defined = find_in_scope(path);
  const bool into_payload = path.column == Column::payload && !path.steps.empty();
  if (defined == nullptr) {
    const Value root = input_.get(path.column, path.root);
    return follow(into_payload && root.is_text() ? work_.decode(root.text(), "payload") : root.view(), path);
  }
  // A column hides the input's of the same name, with EMQ X's exceptions: the message's own payload
  // stays readable, and comes first in WHERE; and in EMQX 5 a missing value hides nothing from later columns.
  const bool input_first = into_payload && in_where_;
  Value found = input_first ? follow(input_.get(path.column, path.root), path) : follow(*defined, path);
  if (!found.is_missing() || !(into_payload || (dialect_ == Dialect::v5 && !in_where_))) return found;
  return input_first ? follow(*defined, path) : follow(input_.get(path.column, path.root), path);
}

Value Interpreter::follow(const Value& root, const Path& path) {
  Value at = root.view();
  for (const Step& step : path.steps) {
    if (step.kind == Step::Kind::key) {
      at = work_.member(at, step.key);
    } else if (step.kind == Step::Kind::slice) {
      at = slice(at, step);
    } else {
      const Expression& operand = *step.first;
      Value index = evaluate(operand);
      // In EMQ X, the `i` of `payload.a[i]` is a member of the payload.
      if (index.is_missing() && path.column == Column::payload && operand.kind == Expression::Kind::path) {
        index = follow(work_.member(root, operand.path.root), operand.path);
      }
      const auto items = work_.open(at).items();
      const auto position = item_position(index, items.size());
      at = position ? items[*position].view() : Value();
    }
  }
  return at;
}

Value Interpreter::slice(const Value& items, const Step& step) {
  if (!items.is_list())
    return work_.stop(fmt::format("a range applies to an array, not to {}", items.kind_name()));
  const auto count = static_cast<std::int64_t>(items.size());
  const std::int64_t from = evaluate(*step.first).integer();
  const std::int64_t to = evaluate(*step.last).integer();
  if (from == 0 || to == 0) return work_.stop("a range needs two integers other than 0");
  const std::int64_t begin = std::clamp<std::int64_t>(from > 0 ? from - 1 : count + from, 0, count);
  const std::int64_t end = std::clamp(to > 0 ? to : count + to + 1, begin, count);
  return Value::borrow_list(
      items.items().subspan(static_cast<std::size_t>(begin), static_cast<std::size_t>(end - begin)));
}

Value Interpreter::put(const Value& container, std::span<const Step> steps, const Value& value) {
  if (steps.empty()) return value.view();
  const Value opened = work_.open(container);
  if (steps[0].kind != Step::Kind::key) return put_item(opened, steps, value);
  return work_.with_member(opened, steps[0].key,
                           put(work_.member(opened, steps[0].key), steps.subspan(1), value));
}

/// What is no array becomes one with a single item. An index beyond the end changes nothing.
Value Interpreter::put_item(const Value& container, std::span<const Step> steps, const Value& value) {
  if (!work_.spend(container.size())) return {};
  std::vector<Value> items;
  for (const Value& item : container.items()) items.push_back(item.view());
  if (!container.is_list() || steps[0].kind != Step::Kind::index) {
    items.insert(steps[0].kind == Step::Kind::append ? items.end() : items.begin(),
                 put({}, steps.subspan(1), value));
  } else if (const auto position = item_position(evaluate(*steps[0].first), items.size())) {
    items[*position] = put(items[*position], steps.subspan(1), value);
  }
  return work_.list(items);
}

}  // namespace meshmq::rule
