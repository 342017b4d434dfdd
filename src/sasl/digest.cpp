#include "sasl/digest.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>

#include <algorithm>
#include <array>

#include "base/assert.hpp"

namespace meshmq::sasl {

namespace {

const EVP_MD* algorithm(Digest digest) {
  return digest == Digest::sha256 ? EVP_sha256() : EVP_sha512();
}

const unsigned char* raw(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

std::string text(const unsigned char* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

#ifndef OPENSSL_NO_DEPRECATED_3_0
// Only the deprecated functions have a state that can be copied without allocating.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"

using Sha512Sum = std::array<unsigned char, SHA512_DIGEST_LENGTH>;

/// The state after the first block of HMAC (RFC 2104). `key` is at most a block long.
SHA512_CTX sha512_after_key(std::string_view key, unsigned char pad) {
  std::array<unsigned char, SHA512_CBLOCK> block{};
  std::ranges::copy(key, block.begin());
  for (unsigned char& byte : block) byte ^= pad;
  SHA512_CTX state;
  SHA512_Init(&state);
  SHA512_Update(&state, block.data(), block.size());
  OPENSSL_cleanse(block.data(), block.size());
  return state;
}

/// The first block of PBKDF2 (RFC 8018). OpenSSL 3's own spends much of its time on duplicating contexts.
std::string pbkdf2_sha512(std::string_view key, std::string_view salt, std::uint32_t iterations) {
  struct {
    SHA512_CTX inner, outer, running;
    Sha512Sum last;
  } secret{sha512_after_key(key, 0x36), sha512_after_key(key, 0x5C), {}, {}};
  const auto hash_after = [&](const SHA512_CTX& start, const void* bytes, std::size_t size) {
    secret.running = start;
    SHA512_Update(&secret.running, bytes, size);
    SHA512_Final(secret.last.data(), &secret.running);
  };
  const std::string first = std::string(salt).append("\0\0\0\1", 4);
  Sha512Sum sum{};
  for (std::uint32_t round = 0; round < iterations; ++round) {
    round == 0 ? hash_after(secret.inner, first.data(), first.size())
               : hash_after(secret.inner, secret.last.data(), secret.last.size());
    hash_after(secret.outer, secret.last.data(), secret.last.size());
    for (std::size_t i = 0; i < sum.size(); ++i) sum[i] ^= secret.last[i];
  }
  OPENSSL_cleanse(&secret, sizeof secret);
  return text(sum.data(), sum.size());
}

#pragma GCC diagnostic pop
#endif

}  // namespace

std::size_t digest_size(Digest digest) {
  return digest == Digest::sha256 ? 32 : 64;
}

std::string hash(Digest digest, std::string_view bytes) {
  unsigned char out[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  const int ok = EVP_Digest(bytes.data(), bytes.size(), out, &size, algorithm(digest), nullptr);
  MESHMQ_ASSERT(ok == 1, "a digest of bytes in memory cannot fail");
  return text(out, size);
}

std::string hmac(Digest digest, std::string_view key, std::string_view bytes) {
  unsigned char out[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  const unsigned char* done =
      HMAC(algorithm(digest), key.data(), static_cast<int>(key.size()), raw(bytes), bytes.size(), out, &size);
  MESHMQ_ASSERT(done != nullptr, "a digest of bytes in memory cannot fail");
  return text(out, size);
}

std::string pbkdf2(Digest digest, std::string_view password, std::string_view salt,
                   std::uint32_t iterations) {
#ifndef OPENSSL_NO_DEPRECATED_3_0
  if (digest == Digest::sha512 && password.size() <= SHA512_CBLOCK && iterations > 0)
    return pbkdf2_sha512(password, salt, iterations);
#endif
  unsigned char out[EVP_MAX_MD_SIZE];
  const auto size = static_cast<int>(digest_size(digest));
  const int ok = PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()), raw(salt),
                                   static_cast<int>(salt.size()), static_cast<int>(iterations),
                                   algorithm(digest), size, out);
  MESHMQ_ASSERT(ok == 1, "iterations and sizes are positive");
  return text(out, digest_size(digest));
}

bool equal(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace meshmq::sasl
