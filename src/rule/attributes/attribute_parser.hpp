#pragma once
// The syntax tree of an attribute expression.

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "rule/runtime/function.hpp"

namespace meshmq::rule {

struct AttributeTerm {
  /// The last three look like calls, but read an unset variable as empty and evaluate only what they need.
  enum class Kind : std::uint8_t { literal, variable, array, call, coalesce, iif, is_empty };
  Kind kind = Kind::literal;
  Value value{};  ///< the literal, or the path of the variable
  std::vector<AttributeTerm> operands{};
  const Function* function = nullptr;
  std::shared_ptr<const Regex> regex{};  ///< of a call with a literal pattern
};

/// Which variables an expression may use.
enum class AttributeScope : std::uint8_t { client, precondition, any };

Result<AttributeTerm> parse_attribute_term(std::string_view text, AttributeScope scope);

}  // namespace meshmq::rule
