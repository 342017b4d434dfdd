#pragma once
// The language of client attributes, which EMQX calls Variform: variables, literals, arrays and function
// calls.

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "rule/sql/statement.hpp"

namespace meshmq::rule {

struct AttributeTerm;

/// Immutable and cheap to copy.
class AttributeExpression {
 public:
  /// Fails for unknown variables and functions too, so that no attribute is silently left unset.
  static Result<AttributeExpression> parse(std::string_view text);
  /// The same for a precondition, which has `listener` and `client_attrs.NAME`, but no user properties.
  static Result<AttributeExpression> parse_precondition(std::string_view text);
  /// The same with variables of any name, such as the claims of a token.
  static Result<AttributeExpression> parse_with_any_variables(std::string_view text);

  /// `variables` is an object. Errc::not_found: the expression needs one that the client lacks.
  Result<std::string> evaluate(const Value& variables, const Environment& environment) const;
  /// The same for loosely typed claims, each under its whole name: "false", 0 and {} are false as conditions,
  /// and a text stands for a list of one.
  Result<std::string> evaluate_claims(const Value& claims, const Environment& environment) const;
  std::vector<std::string> variable_names() const;

 private:
  static Result<AttributeExpression> from_root(Result<AttributeTerm> root);
  explicit AttributeExpression(std::shared_ptr<const AttributeTerm> root) : root_(std::move(root)) {}

  std::shared_ptr<const AttributeTerm> root_;
};

}  // namespace meshmq::rule
