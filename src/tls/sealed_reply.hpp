#pragma once
// Encrypts one response for the node that has requested it: docs/wire/call-v1.md. Includes OpenSSL.

#include <optional>
#include <string>
#include <string_view>

#include "tls/openssl_ptr.hpp"

namespace meshmq::tls {

/// An ephemeral X25519 key, so that a recording of an unencrypted link never reveals the response. It
/// authenticates neither side.
class ReplyKey {
 public:
  ReplyKey();

  /// Goes into the request. Empty if OpenSSL offers no X25519.
  std::string public_key() const;
  /// The responder's side. Nothing if `recipient` is not a public key.
  static std::optional<std::string> seal(std::string_view recipient, std::string_view plain);
  /// Nothing if the response is damaged or was sealed for another key.
  std::optional<std::string> open(std::string_view sealed) const;

 private:
  using CipherPtr = std::unique_ptr<EVP_CIPHER_CTX, OpensslFree<EVP_CIPHER_CTX_free>>;
  CipherPtr cipher_with(std::string_view other, bool encrypt) const;

  KeyPtr key_;
};

}  // namespace meshmq::tls
