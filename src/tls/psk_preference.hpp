#pragma once
// Lets a listener with a certificate also serve clients that have a pre-shared key.

#include <cstdint>
#include <string>
#include <vector>

#include "tls/files.hpp"

namespace meshmq::tls {

/// With a certificate OpenSSL chooses a cipher suite regardless of pre-shared keys, and then ignores the key.
/// This narrows the suites for a client that offers one, always within those that the listener has enabled.
class PskPreference {
 public:
  /// `keys` must outlive it.
  PskPreference(const SSL_CTX* context, const PskTable& keys);

  /// OpenSSL's ClientHello callback; `self` is a const PskPreference*.
  static int on_client_hello(SSL* ssl, int* alert, void* self);

 private:
  bool offers_known_identity(SSL* ssl) const;
  bool offers_psk_cipher(SSL* ssl) const;

  const PskTable& keys_;
  std::string tls13_suites_;  ///< those with SHA-256, the hash of a pre-shared key [RFC 8446 4.2.11]
  std::string tls12_ciphers_;
  std::vector<std::uint16_t> tls12_ids_;
};

}  // namespace meshmq::tls
