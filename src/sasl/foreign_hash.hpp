#pragma once
// Passwords as the databases and directories of EMQ X 4.3's users keep them.

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace meshmq::sasl {

/// Whether `scheme` is a value of `password_hash`: `sha256`, `salt,md5`, `pbkdf2,sha256,1000,20`, `bcrypt`.
/// Fails with what was expected.
Result<void> check_foreign_scheme(std::string_view scheme);

/// A stored password. Thread rule: any.
struct ForeignHash {
  std::function<bool(std::string_view password)> fits;
  bool slow = false;       ///< a check may take seconds
  std::string identity{};  ///< of a slow one; equal only if the same passwords fit
};

/// Fails if the scheme wants a salt and the row has none.
Result<ForeignHash> foreign_hash(std::string_view scheme, const std::string& stored,
                                 const std::optional<std::string>& salt);
/// The form in which the built-in database stores a foreign hash; password_fits() reads it. Fails if `stored`
/// cannot be a hash of that scheme.
Result<std::string> import_hash(std::string_view scheme, std::string_view stored, std::string_view salt);
bool is_imported_hash(std::string_view hash);
bool is_slow_imported_hash(std::string_view hash);
bool imported_hash_fits(std::string_view hash, std::string_view password);
/// LDAP's userPassword: `{SSHA}...`, `{CRYPT}...`. Fails for plain text and unknown schemes.
Result<ForeignHash> directory_hash(std::string_view stored);

}  // namespace meshmq::sasl
