#pragma once
// Computes expressions, given the input and the columns selected so far.

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "rule/language/query.hpp"
#include "rule/runtime/function.hpp"

namespace meshmq::rule {

/// What an Evaluator reuses between evaluations.
class Evaluation {
 public:
  Workspace work;
  FunctionState functions;
  /// The names that columns have defined. They hide the input's, and later ones hide earlier ones.
  std::vector<Member> scope;
  std::vector<Value> arguments;
  std::vector<Member> selected;
  std::vector<Value> results;
  Value test_input;
};

/// Lives for one evaluation. Errors go to the workspace.
class Interpreter {
 public:
  Interpreter(Evaluation& evaluation, Input& input, const Environment& environment, Dialect dialect)
      : evaluation_(evaluation),
        work_(evaluation.work),
        input_(input),
        environment_(environment),
        dialect_(dialect) {}

  Value evaluate(const Expression& expression);
  bool holds(const Expression& condition);
  /// As holds(), with the name resolution of WHERE.
  bool passes_where(const Expression& condition);

  /// What the first name of the path stands for.
  Value root_of(const Path& path);
  /// A copy of `container` with `value` at the end of the steps.
  Value put(const Value& container, std::span<const Step> steps, const Value& value);

  /// Of the innermost expression that failed.
  std::optional<std::size_t> error_offset() const { return error_offset_; }

 private:
  Value dispatch(const Expression& expression);
  Value operation(const Expression& expression);
  Value list(const Expression& expression);
  Value range(const Expression& expression);
  Value case_expression(const Expression& expression);
  Value call(const Expression& expression);
  bool is_among(const Expression& expression);
  /// Pushes the operands' values, and returns where they start.
  std::size_t push_arguments(const Expression& expression);

  const Value* find_in_scope(const Path& path);
  Value read(const Path& path);
  Value follow(const Value& root, const Path& path);
  Value slice(const Value& items, const Step& step);
  Value put_item(const Value& container, std::span<const Step> steps, const Value& value);

  Evaluation& evaluation_;
  Workspace& work_;
  Input& input_;
  const Environment& environment_;
  Dialect dialect_;
  bool in_where_ = false;
  std::optional<std::size_t> error_offset_;
};

}  // namespace meshmq::rule
