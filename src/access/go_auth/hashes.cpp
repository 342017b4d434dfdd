#include "access/go_auth/hashes.hpp"

#include <fmt/format.h>

#include <boost/algorithm/hex.hpp>
#include <sstream>
#include <vector>

#include "base/text.hpp"
#include "sasl/base64.hpp"
#include "sasl/foreign_hash.hpp"
#include "sasl/password_hash.hpp"

namespace meshmq::access::go_auth {

namespace {

std::optional<std::string> from_unpadded_base64(std::string text) {
  return sasl::from_base64(text.append((4 - text.size() % 4) % 4, '='));
}

/// `PBKDF2$sha512$ITERATIONS$SALT$HASH`, or `$pbkdf2-sha512$i=ITERATIONS,l=BYTES$SALT$HASH`.
std::optional<sasl::ForeignHash> pbkdf2_hash(const std::string& stored, bool salt_is_text) {
  std::vector<std::string> fields;
  std::istringstream text(stored);
  for (std::string field; std::getline(text, field, '$');) fields.push_back(field);
  if (fields.size() != 5) return std::nullopt;
  if (fields[0].empty() && fields[1] == "pbkdf2-sha512") {
    for (const std::string& parameter : split_list(fields[2])) {
      if (parameter.starts_with("i=")) fields[2] = parameter.substr(2);
    }
  } else if (fields[0] != "PBKDF2") {
    return std::nullopt;
  }
  const auto salt = salt_is_text ? fields[3] : from_unpadded_base64(fields[3]);
  const std::string key = from_unpadded_base64(fields[4]).value_or("");
  const std::string scheme =
      fmt::format("pbkdf2,{},{},{}", fields[1] == "sha256" ? "sha256" : "sha512", fields[2], key.size());
  if (!salt || !sasl::check_foreign_scheme(scheme)) return std::nullopt;
  return *sasl::foreign_hash(scheme, boost::algorithm::hex(key), salt);
}

}  // namespace

node::AuthAnswer hash_answer(const std::string& hasher, const std::string& stored) {
  const std::string text(trim(stored));
  std::optional<sasl::ForeignHash> hash;
  if (hasher.starts_with("pbkdf2")) hash = pbkdf2_hash(text, hasher != "pbkdf2");
  if (hasher == "bcrypt" && text.starts_with("$2")) hash = *sasl::foreign_hash(hasher, text, {});
  if (hasher == "argon2id" && text.starts_with("$argon2id$"))
    hash = sasl::ForeignHash{std::bind_front(sasl::password_fits, text), true, text};
  if (hash) return node::AuthAnswer::check({hash->fits, hash->slow, hash->identity});
  return node::AuthAnswer::deny(mqtt::ReasonCode::not_authorized,
                                "the stored password is not a hash of the format " + hasher);
}

}  // namespace meshmq::access::go_auth
