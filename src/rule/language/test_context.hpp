#pragma once
// The input of an SQL test: the columns that the user gave, and examples for the rest.

#include <optional>

#include "base/result.hpp"
#include "rule/sql/statement.hpp"

namespace meshmq::rule {

/// Nothing if FROM does not name the event or topic of the context. See Evaluator::test().
Result<std::optional<Value>> complete_context(const Statement& statement, const Value& context,
                                              const Environment& environment);

}  // namespace meshmq::rule
