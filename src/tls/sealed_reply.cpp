#include "tls/sealed_reply.hpp"

#include <openssl/sha.h>

#include <array>

namespace meshmq::tls {

namespace {

constexpr std::size_t x25519_bytes = 32;
constexpr std::size_t gcm_tag_bytes = 16;

bool crypt_in_place(EVP_CIPHER_CTX* cipher, std::string& text) {
  auto* bytes = reinterpret_cast<unsigned char*>(text.data());
  int size = 0;
  return EVP_CipherUpdate(cipher, bytes, &size, bytes, static_cast<int>(text.size())) == 1 &&
         EVP_CipherFinal_ex(cipher, bytes + size, &size) == 1;
}

/// A stale error would be blamed on this thread's next TLS connection.
std::nullopt_t clear_errors() {
  ERR_clear_error();
  return std::nullopt;
}

}  // namespace

ReplyKey::ReplyKey() : key_(EVP_PKEY_Q_keygen(nullptr, nullptr, "X25519")) {
  ERR_clear_error();
}

std::string ReplyKey::public_key() const {
  std::array<unsigned char, x25519_bytes> bytes{};
  std::size_t size = bytes.size();
  if (!key_ || EVP_PKEY_get_raw_public_key(key_.get(), bytes.data(), &size) != 1) return {};
  return {bytes.begin(), bytes.end()};
}

ReplyKey::CipherPtr ReplyKey::cipher_with(std::string_view other, bool encrypt) const {
  const auto* raw = reinterpret_cast<const unsigned char*>(other.data());
  const KeyPtr peer(EVP_PKEY_new_raw_public_key(EVP_PKEY_X25519, nullptr, raw, other.size()));
  if (!key_ || !peer) return nullptr;
  const std::unique_ptr<EVP_PKEY_CTX, OpensslFree<EVP_PKEY_CTX_free>> exchange(
      EVP_PKEY_CTX_new(key_.get(), nullptr));
  std::array<unsigned char, x25519_bytes> secret{};
  std::size_t size = secret.size();
  // The nonce can be constant, because each key encrypts one message.
  constexpr std::array<unsigned char, 12> nonce{};
  CipherPtr cipher(EVP_CIPHER_CTX_new());
  const bool ready = exchange && cipher && EVP_PKEY_derive_init(exchange.get()) == 1 &&
                     EVP_PKEY_derive_set_peer(exchange.get(), peer.get()) == 1 &&
                     EVP_PKEY_derive(exchange.get(), secret.data(), &size) == 1 &&
                     SHA256(secret.data(), size, secret.data()) != nullptr &&
                     EVP_CipherInit_ex2(cipher.get(), EVP_aes_256_gcm(), secret.data(), nonce.data(),
                                        encrypt ? 1 : 0, nullptr) == 1;
  OPENSSL_cleanse(secret.data(), secret.size());
  if (!ready) return nullptr;
  return cipher;
}

std::optional<std::string> ReplyKey::seal(std::string_view recipient, std::string_view plain) {
  const ReplyKey own;
  const CipherPtr cipher = own.cipher_with(recipient, /*encrypt=*/true);
  std::string text(plain);
  std::string tag(gcm_tag_bytes, '\0');
  if (!cipher || !crypt_in_place(cipher.get(), text) ||
      EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_AEAD_GET_TAG, gcm_tag_bytes, tag.data()) != 1)
    return clear_errors();
  return own.public_key() + tag + text;
}

std::optional<std::string> ReplyKey::open(std::string_view sealed) const {
  if (sealed.size() < x25519_bytes + gcm_tag_bytes) return std::nullopt;
  const CipherPtr cipher = cipher_with(sealed.substr(0, x25519_bytes), /*encrypt=*/false);
  std::string tag(sealed.substr(x25519_bytes, gcm_tag_bytes));
  std::string text(sealed.substr(x25519_bytes + gcm_tag_bytes));
  if (!cipher || EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_AEAD_SET_TAG, gcm_tag_bytes, tag.data()) != 1 ||
      !crypt_in_place(cipher.get(), text))
    return clear_errors();
  return text;
}

}  // namespace meshmq::tls
