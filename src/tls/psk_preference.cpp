#include "tls/psk_preference.hpp"

#include <algorithm>
#include <string_view>

#include "base/bytes.hpp"

namespace meshmq::tls {

namespace {

ByteReader reader_of(const unsigned char* bytes, std::size_t size) {
  return ByteReader(std::string_view(reinterpret_cast<const char*>(bytes), size));
}

void append_cipher(std::string& list, const SSL_CIPHER* cipher) {
  list.append(list.empty() ? "" : ":").append(SSL_CIPHER_get_name(cipher));
}

}  // namespace

PskPreference::PskPreference(const SSL_CTX* context, const PskTable& keys) : keys_(keys) {
  const STACK_OF(SSL_CIPHER)* ciphers = SSL_CTX_get_ciphers(context);
  for (int i = 0; i < sk_SSL_CIPHER_num(ciphers); ++i) {
    const SSL_CIPHER* cipher = sk_SSL_CIPHER_value(ciphers, i);
    const int authentication = SSL_CIPHER_get_auth_nid(cipher);
    if (authentication == NID_auth_psk) {
      append_cipher(tls12_ciphers_, cipher);
      tls12_ids_.push_back(SSL_CIPHER_get_protocol_id(cipher));
    } else if (authentication == NID_auth_any &&
               std::string_view(SSL_CIPHER_get_name(cipher)).ends_with("SHA256")) {
      append_cipher(tls13_suites_, cipher);
    }
  }
}

/// [RFC 8446 4.2.11] The same extension carries session tickets.
bool PskPreference::offers_known_identity(SSL* ssl) const {
  const unsigned char* bytes = nullptr;
  std::size_t size = 0;
  if (SSL_client_hello_get0_ext(ssl, TLSEXT_TYPE_psk, &bytes, &size) != 1) return false;
  ByteReader identities(reader_of(bytes, size).bytes16());
  while (identities.ok() && !identities.at_end()) {
    if (keys_.contains(std::string(identities.bytes16()))) return true;
    (void)identities.u32();  // the ticket's age
  }
  return false;
}

bool PskPreference::offers_psk_cipher(SSL* ssl) const {
  const unsigned char* bytes = nullptr;
  const std::size_t size = SSL_client_hello_get0_ciphers(ssl, &bytes);
  for (ByteReader offered = reader_of(bytes, size); offered.ok() && !offered.at_end();) {
    if (std::find(tls12_ids_.begin(), tls12_ids_.end(), offered.u16()) != tls12_ids_.end()) return true;
  }
  return false;
}

int PskPreference::on_client_hello(SSL* ssl, int*, void* self) {
  const auto& preference = *static_cast<const PskPreference*>(self);
  if (preference.offers_psk_cipher(ssl)) SSL_set_cipher_list(ssl, preference.tls12_ciphers_.c_str());
  if (!preference.tls13_suites_.empty() && preference.offers_known_identity(ssl))
    SSL_set_ciphersuites(ssl, preference.tls13_suites_.c_str());
  return SSL_CLIENT_HELLO_SUCCESS;
}

}  // namespace meshmq::tls
