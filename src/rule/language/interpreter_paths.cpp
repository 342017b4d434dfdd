// The part of the interpreter that reads and writes paths such as `payload.a[2]`.

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "rule/language/interpreter.hpp"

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
