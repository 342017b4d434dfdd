#pragma once
// An error that names the field of the request that caused it.

#include <string>
#include <string_view>
#include <utility>

#include "base/result.hpp"

namespace meshmq::admin {

struct FieldError : Error {
  FieldError(Error error, std::string_view name = {}) : Error(std::move(error)), field(name) {}

  std::string_view field;  ///< a literal, as the API spells it; empty: the request as a whole
};

template <class T>
using Checked = tl::expected<T, FieldError>;

/// `FIELD must be EXPECTED`
inline tl::unexpected<FieldError> must_be(std::string_view field, std::string_view expected) {
  return tl::unexpected(
      FieldError({Errc::invalid_argument, std::string(field).append(" must be ").append(expected)}, field));
}

}  // namespace meshmq::admin
