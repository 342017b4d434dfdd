#pragma once
// The syntax tree of a statement.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "rule/runtime/operators.hpp"
#include "rule/sql/columns.hpp"
#include "rule/sql/statement.hpp"

namespace meshmq::rule {

struct Expression;
struct Function;
class Regex;

struct Step {
  enum class Kind : std::uint8_t {
    key,      ///< `.key`
    index,    ///< `[first]`
    prepend,  ///< `[0]`
    append,   ///< `[-0]`
    slice,    ///< `[first..last]`
  };
  Kind kind = Kind::key;
  std::string key{};
  std::shared_ptr<const Expression> first{};
  std::shared_ptr<const Expression> last{};
};

/// What is read, or where a value is put: `payload.a[2]`.
struct Path {
  std::string root{};
  Column column = Column::none;
  std::vector<Step> steps{};
};

struct Expression {
  enum class Kind : std::uint8_t {
    constant,
    path,
    list,
    range,  ///< of two constant operands
    negate,
    /// operators[i] stands between operands i and i + 1. Chains are flat, so that their length is no depth.
    operation,
    in,  ///< the first operand among the others
    logical_not,
    logical_and,
    logical_or,
    case_when,   ///< pairs of condition and value, then the ELSE value
    case_value,  ///< the same after the value that is compared
    call,
    error,  ///< fails with the message in `value`
  };
  Kind kind = Kind::constant;
  std::size_t offset = 0;  ///< in the statement
  Value value{};
  Path path{};
  std::vector<Expression> operands{};
  std::vector<Operator> operators{};
  const Function* function = nullptr;
  std::shared_ptr<const Regex> regex{};  ///< a literal argument, compiled
};

struct Field {
  bool all = false;  ///< `*`
  bool aliased = false;
  Expression expression{};
  Path target{};
};

struct Query {
  std::string sql{};
  Dialect dialect = Dialect::v4;
  From from{};
  std::vector<Field> fields{};
  std::optional<Expression> where{};
  bool foreach = false;
  std::vector<Field> do_fields{};
  std::optional<Expression> incase{};
  bool reads_births = false;
};

}  // namespace meshmq::rule
