#pragma once
// The certificate authority of `meshmq init`. Keys and certificates are PEM texts.

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.hpp"

namespace meshmq::server {

enum class KeyAlgorithm : bool { p256, rsa2048 };
Result<std::string> generate_private_key(KeyAlgorithm algorithm);

struct CertificateAuthority {
  static constexpr int own_days = 20 * 365;
  /// Apple's clients reject more than 825.
  static constexpr int issued_days = 2 * 365;
  enum class Use : std::uint8_t { listeners, links, device };

  std::string certificate;
  std::string key;

  static Result<CertificateAuthority> create(const std::string& name, KeyAlgorithm algorithm);
  KeyAlgorithm algorithm() const;
  /// How long its new certificates are valid: `issued_days`, unless the CA expires earlier. Below 1 if it has
  /// expired or cannot be read.
  int days_of_validity() const;
  /// `hosts` are names or addresses, at least one. For a device, it is the user name.
  Result<std::string> issue(const std::string& subject_key, const std::vector<std::string>& hosts,
                            Use use) const;
};

}  // namespace meshmq::server
