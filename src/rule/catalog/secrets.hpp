#pragma once
// Hides the secrets in any JSON that holds configs or params, and puts them back.

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "rule/sql/value.hpp"

namespace meshmq::rule {

inline constexpr std::string_view hidden_value = "******";

enum class Hide : std::uint8_t {
  nothing,
  credentials,  ///< passwords, tokens, keys, the Authorization header, and the user of a URL
  /// Also what services commonly put a key into: other header values, and the path and query of a URL.
  all,
};

/// Whether some resource type or action declares a param of this name as secret.
bool is_secret_param(std::string_view name);

Value without_secrets(const Value& value, Hide hide);
/// Where `given` has a value as without_secrets() shows it, the result has that of `stored`. Fails for any
/// other value with `hidden_value` in it, which would be stored as the secret.
Result<Value> with_stored_secrets(const Value& given, const Value& stored);

}  // namespace meshmq::rule
