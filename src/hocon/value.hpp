#pragma once
// The tree that a HOCON document describes, with the place where each value was written.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace meshmq::hocon {

inline constexpr std::size_t members_max = 10'000;  ///< of one object

enum class Kind : std::uint8_t {
  null,
  boolean,
  number,
  text,  ///< also `15s`, `1MB` and `80%`
  list,
  object,
  // The rest exist only while a document is read.
  reference,           ///< `${text}`
  optional_reference,  ///< `${?text}`
  concatenation,       ///< of `items`, written side by side
  overlay,             ///< `items` were assigned to one key in turn
  undefined,           ///< an optional reference to nothing
};

struct Value {
  Kind kind = Kind::object;
  std::string text{};          ///< of a scalar; booleans and numbers as JSON writes them
  std::string origin{};        ///< `etc/emqx.conf:12`
  std::string name{};          ///< its key, if it is a member of an object
  std::vector<Value> items{};  ///< the elements of a list, or the members of an object sorted by name

  bool is_scalar() const { return kind == Kind::boolean || kind == Kind::number || kind == Kind::text; }
  bool is_pending() const { return kind > Kind::object; }

  /// nullptr if this is no object or has no such member.
  const Value* member(std::string_view key) const;
  Value* member(std::string_view key);
  /// `a.b.c`; nullptr if there is no such value.
  const Value* find(std::string_view path) const;
};

/// `value` inside one object for each of `keys`, the first outermost.
Value nested(const std::vector<std::string>& keys, Value value);

/// The position, from 1, that a key such as the `2` of `a.2.b` stands for; 0 if it is no number.
std::size_t position_of(std::string_view key);

/// Assigns `later` to a key that has `value`. Objects are merged, an object whose keys are positions changes
/// those elements of a list, and anything else replaces the value.
Result<void> merge(Value& value, Value later);

std::string to_json(const Value& value);

}  // namespace meshmq::hocon
