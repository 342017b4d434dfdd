#include "tls/session_tickets.hpp"

#include <fmt/format.h>
#include <openssl/core_names.h>
#include <openssl/rand.h>
#include <openssl/sha.h>

#include <algorithm>
#include <ctime>
#include <limits>
#include <utility>

#include "base/bytes.hpp"

namespace meshmq::tls {

namespace {

/// TLS 1.3 renews the ticket at every resumption, which must not go on forever [RFC 8446 4.6.1].
constexpr std::time_t full_handshake_interval_s = std::time_t{24} * 3600;
constexpr std::time_t no_deadline = std::numeric_limits<std::time_t>::max();

/// A hash of labelled items that does not depend on their order, which may differ between nodes.
class ScopeHash {
 public:
  void add(char label, std::string_view bytes) {
    Item& item = items_.emplace_back();
    item[0] = static_cast<unsigned char>(label);
    ok_ = ok_ &&
          SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(), &item[1]) != nullptr;
  }
  template <class Object>
  void add(char label, const Object* object, int (*to_der)(const Object*, unsigned char**)) {
    unsigned char* der = nullptr;
    const auto size = static_cast<std::size_t>(std::max(to_der(object, &der), 0));
    ok_ = ok_ && size > 0;
    add(label, {reinterpret_cast<const char*>(der), size});
    OPENSSL_clear_free(der, size);
  }
  bool finish(TicketKeys::Secret& hash) {
    std::sort(items_.begin(), items_.end());
    const auto* all = reinterpret_cast<const unsigned char*>(items_.data());
    return ok_ && SHA256(all, items_.size() * sizeof(Item), hash.data()) != nullptr;
  }

 private:
  using Item = std::array<unsigned char, 1 + SHA256_DIGEST_LENGTH>;
  std::vector<Item> items_;
  bool ok_ = true;
};

/// The private keys make the result secret: whoever joins the cluster without them cannot forge a ticket.
bool derive_scope_secret(const TicketScope& scope, TicketKeys::Secret& secret) {
  ScopeHash hash;
  for (const SSL_CTX* identity : scope.identities) {
    const EVP_PKEY* key = SSL_CTX_get0_privatekey(identity);
    if (key == nullptr) return RAND_priv_bytes(secret.data(), sizeof secret) == 1;
    hash.add('k', key, i2d_PrivateKey);
    hash.add('c', SSL_CTX_get0_certificate(identity), i2d_X509);
  }
  for (const X509Ptr& authority : scope.authorities) hash.add('a', authority.get(), i2d_X509_AUX);
  for (const X509CrlPtr& list : scope.revocations) hash.add('r', list.get(), i2d_X509_CRL);
  for (const auto& [name, key] : scope.psk) hash.add('p', fmt::format("{}\n{}", name, key));
  const Options& o = scope.options;
  hash.add('o', fmt::format("{}\n{}\n{}\n{}\n{} {} {} {} {}", o.setting, o.tls_versions, o.ciphers,
                            o.psk_ciphers, o.verify_peer, o.fail_if_no_peer_cert, o.crl_check_chain, o.depth,
                            SSL_CTX_get_security_level(scope.identities.front())));
  return hash.finish(secret);
}

std::time_t deadline_of(const ASN1_TIME* time) {
  if (time == nullptr) return no_deadline;
  tm parts{};
  return ASN1_TIME_to_tm(time, &parts) == 1 ? timegm(&parts) : 0;
}

std::string_view ticket_data(SSL_SESSION* session) {
  void* data = nullptr;
  std::size_t size = 0;
  SSL_SESSION_get0_ticket_appdata(session, &data, &size);
  return {static_cast<const char*>(data), size};
}

int tickets_index() {
  static const int index = SSL_CTX_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr);
  return index;
}

}  // namespace

/// The state behind OpenSSL's ticket callbacks. Immutable once attached.
class SessionTickets {
 public:
  explicit SessionTickets(std::shared_ptr<const TicketKeys> keys) : keys_(std::move(keys)) {}
  bool attach(const TicketScope& scope);

 private:
  bool set_keys(const TicketKeys::Key& key, const unsigned char* iv, EVP_CIPHER_CTX* cipher, EVP_MAC_CTX* mac,
                int encrypt) const;
  static int choose_key(SSL* ssl, unsigned char* name, unsigned char* iv, EVP_CIPHER_CTX* cipher,
                        EVP_MAC_CTX* mac, int encrypt);
  static int set_deadline(SSL* ssl, void* self);
  static SSL_TICKET_RETURN check_deadline(SSL* ssl, SSL_SESSION* session, const unsigned char*, std::size_t,
                                          SSL_TICKET_STATUS status, void*);

  const std::shared_ptr<const TicketKeys> keys_;
  // Fetched once: OpenSSL 3.0 would look them up by name for every ticket.
  const std::unique_ptr<EVP_CIPHER, OpensslFree<EVP_CIPHER_free>> aes_{
      EVP_CIPHER_fetch(nullptr, "AES-256-CBC", nullptr)};
  const std::unique_ptr<EVP_MD, OpensslFree<EVP_MD_free>> sha512_{EVP_MD_fetch(nullptr, "SHA512", nullptr)};
  TicketKeys::Secret scope_secret_{};
  std::time_t revocations_expire_ = no_deadline;
};

bool SessionTickets::attach(const TicketScope& scope) {
  if (!aes_ || !sha512_ || !derive_scope_secret(scope, scope_secret_)) return false;
  for (const X509CrlPtr& list : scope.revocations)
    revocations_expire_ = std::min(revocations_expire_, deadline_of(X509_CRL_get0_nextUpdate(list.get())));
  for (SSL_CTX* context : scope.identities) {
    if (SSL_CTX_set_ex_data(context, tickets_index(), this) != 1) return false;
    SSL_CTX_set_timeout(context, TicketKeys::ticket_lifetime.count());
    SSL_CTX_set_tlsext_ticket_key_evp_cb(context, choose_key);
    SSL_CTX_set_session_ticket_cb(context, set_deadline, check_deadline, this);
  }
  return true;
}

bool SessionTickets::set_keys(const TicketKeys::Key& key, const unsigned char* iv, EVP_CIPHER_CTX* cipher,
                              EVP_MAC_CTX* mac, int encrypt) const {
  std::array secrets{scope_secret_, key.secret};
  std::array<unsigned char, SHA512_DIGEST_LENGTH> derived{};
  constexpr std::size_t half = SHA512_DIGEST_LENGTH / 2;
  char digest[] = "SHA256";
  const std::array parameters{OSSL_PARAM_construct_utf8_string(OSSL_MAC_PARAM_DIGEST, digest, 0),
                              OSSL_PARAM_construct_end()};
  const bool done =
      EVP_Digest(secrets.data(), sizeof secrets, derived.data(), nullptr, sha512_.get(), nullptr) == 1 &&
      EVP_CipherInit_ex2(cipher, aes_.get(), derived.data(), iv, encrypt, nullptr) == 1 &&
      EVP_MAC_init(mac, derived.data() + half, half, parameters.data()) == 1;
  OPENSSL_cleanse(secrets.data(), sizeof secrets);
  OPENSSL_cleanse(derived.data(), derived.size());
  return done;
}

/// Returns 1 if the keys are set, 0 for a ticket with an unknown key, and -1 on failure.
int SessionTickets::choose_key(SSL* ssl, unsigned char* name, unsigned char* iv, EVP_CIPHER_CTX* cipher,
                               EVP_MAC_CTX* mac, int encrypt) {
  const auto& self =
      *static_cast<const SessionTickets*>(SSL_CTX_get_ex_data(SSL_get_SSL_CTX(ssl), tickets_index()));
  std::optional<TicketKeys::Key> key;
  if (encrypt == 1) {
    key = self.keys_->current();
    std::copy(key->name.begin(), key->name.end(), name);
    if (RAND_bytes(iv, EVP_CIPHER_get_iv_length(self.aes_.get())) != 1) return -1;
  } else {
    TicketKeys::Name wanted{};
    std::copy_n(name, wanted.size(), wanted.begin());
    key = self.keys_->find(wanted);
  }
  if (!key) return 0;
  return self.set_keys(*key, iv, cipher, mac, encrypt) ? 1 : -1;
}

/// Records until when the full handshake's verification is valid. Renewed tickets inherit that time.
int SessionTickets::set_deadline(SSL* ssl, void* self) {
  SSL_SESSION* session = SSL_get_session(ssl);
  if (!ticket_data(session).empty()) return 1;
  std::time_t deadline = std::time(nullptr) + full_handshake_interval_s;
  const STACK_OF(X509)* chain = SSL_get0_verified_chain(ssl);
  for (int i = 0; i < sk_X509_num(chain); ++i) {
    deadline = std::min({deadline, deadline_of(X509_get0_notAfter(sk_X509_value(chain, i))),
                         static_cast<const SessionTickets*>(self)->revocations_expire_});
  }
  std::string data;
  ByteWriter(data).u64(static_cast<std::uint64_t>(deadline));
  return SSL_SESSION_set1_ticket_appdata(session, data.data(), data.size());
}

SSL_TICKET_RETURN SessionTickets::check_deadline(SSL* ssl, SSL_SESSION* session, const unsigned char*,
                                                 std::size_t, SSL_TICKET_STATUS status, void*) {
  if (status != SSL_TICKET_SUCCESS && status != SSL_TICKET_SUCCESS_RENEW)
    return SSL_TICKET_RETURN_IGNORE_RENEW;
  ByteReader data(ticket_data(session));
  const auto deadline = static_cast<std::time_t>(data.u64());
  if (!data.ok() || deadline <= std::time(nullptr)) return SSL_TICKET_RETURN_IGNORE_RENEW;
  // TLS 1.3 clients use a ticket only once.
  return SSL_version(ssl) >= TLS1_3_VERSION ? SSL_TICKET_RETURN_USE_RENEW : SSL_TICKET_RETURN_USE;
}

std::shared_ptr<const SessionTickets> use_ticket_keys(const TicketScope& scope,
                                                      std::shared_ptr<const TicketKeys> keys) {
  auto tickets = std::make_shared<SessionTickets>(std::move(keys));
  return tickets->attach(scope) ? tickets : nullptr;
}

}  // namespace meshmq::tls
