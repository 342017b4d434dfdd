#pragma once
// Arithmetic and comparisons, as EMQ X defines them.

#include <cstdint>

#include "rule/contract/definitions.hpp"
#include "rule/runtime/workspace.hpp"

namespace meshmq::rule {

enum class Operator : std::uint8_t {
  add,
  subtract,
  multiply,
  divide,
  div,
  mod,
  equal,
  not_equal,
  less,
  less_equal,
  greater,
  greater_equal,
  topic_match,
};

Value apply_operator(Operator op, const Value& left, const Value& right, Dialect dialect, Workspace& work);

/// Without conversion of texts, but 1 equals 1.0. Negative, 0 or positive. Values of different kinds are in
/// Erlang's order: numbers, booleans and null, objects, arrays, strings.
int compare_values(const Value& left, const Value& right, Workspace& work);
/// As IN and CASE compare: 1 is neither '1' nor 1.0.
bool identical(const Value& left, const Value& right, Workspace& work);

/// An error unless the number is finite.
Value checked_float(double number, Workspace& work);
/// The error for a result beyond 64 bits.
Value integer_overflow(Workspace& work);

}  // namespace meshmq::rule
