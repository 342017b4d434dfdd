#pragma once
// What JSON values look like, as data: the answers' document is made from it.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace meshmq::rest {

/// What a part of a request holds, which decides how much of it the audit log records.
enum class Holds : std::uint8_t {
  plain,
  secret,
  settings,     ///< configuration keys and their values
  definitions,  ///< the config of a resource, or the params of actions
  file,         ///< only the size of the request is recorded
};

/// What viewers get of a text in a response. It applies to every member with the field's name, because some
/// objects have no Shape.
enum class ForViewers : std::uint8_t {
  filtered,  ///< without configured URLs, and without the queries and errors of backends
  hidden,
  verbatim,
};

/// Types are words: `string`, `integer`, `number`, `boolean`, `object`, `any`, `counters` (an object of
/// integers), the name of a Shape, `[X]` a list of X, `X|Y` one of both.
struct Field {
  std::string_view name;
  std::string_view type;
  std::string_view help;
  bool optional = false;
  Holds holds = Holds::plain;
  ForViewers for_viewers = ForViewers::filtered;
};

constexpr Field holding(Holds holds, Field field) {
  field.holds = holds;
  return field;
}

constexpr Field for_viewers(ForViewers treatment, Field field) {
  field.for_viewers = treatment;
  return field;
}

/// An object with these members and no others.
struct Shape {
  std::string_view name;
  std::string_view help;
  std::span<const Field> fields;
};

/// All shapes that routes name, sorted by name.
std::span<const Shape> shapes();
/// The same for /api/v5. Their names begin with V5.
std::span<const Shape> v5_shapes();

/// As JSON Schema; shapes are references below `#/components/schemas/`.
std::string schema_of(std::string_view type);
std::string schema_of(const Shape& shape);

}  // namespace meshmq::rest
