#pragma once
// The loaded certificates and settings of a TLS listener or client. Includes OpenSSL.

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "tls/files.hpp"
#include "tls/ocsp_staple.hpp"
#include "tls/openssl_ptr.hpp"
#include "tls/options.hpp"
#include "tls/psk_preference.hpp"

namespace meshmq::tls {

class SessionTickets;
class TicketKeys;

/// Everything that the connections of a TLS listener (or of a client) share: certificates, whom to trust,
/// protocols. Immutable once loaded; a reload makes another one, and connections keep theirs. Thread rule:
/// any thread.
class Context {
 public:
  struct Loaded;
  /// Loads the files. The error names the key and the file. Without `ticket_keys`, only this context accepts
  /// its session tickets.
  static Result<Loaded> load(Options options, const std::shared_ptr<const TicketKeys>& ticket_keys = nullptr);
  /// Loads only the files that decide which clients are accepted. The result keeps this one's certificates.
  Result<Loaded> reload_trust(const std::shared_ptr<const TicketKeys>& ticket_keys) const;

  /// Creates the SSL of a new connection, which must not outlive this object. For a client, `host` is the
  /// name or address that the server's certificate must match.
  SslPtr make_ssl(const std::string& host = {}) const;
  /// For a client library that makes its own SSL_CTX: gives it the trusted authorities and protocol versions.
  bool share_trust(SSL_CTX* other) const;
  /// Gives such an SSL_CTX the client certificate, if there is one.
  bool share_certificate(SSL_CTX* other) const;
  const Options& options() const { return options_; }
  /// The expiry dates of the files as they were loaded.
  std::vector<Expiry> expiries() const;
  /// Verifies a client's certificates, its own first, without regard to dates. Returns X509_V_....
  int verify(const std::vector<X509Ptr>& chain) const;
  bool has_same_psk(const std::string& identity, const Context& other) const;
  /// The identity whose pre-shared key the handshake used; empty if none.
  static std::string psk_identity(const SSL* ssl);

 private:
  /// A certificate as clients get it.
  struct Identity {
    SslCtxPtr context;
    std::vector<std::string> hosts;  ///< lower case
    OcspStaple ocsp;
    std::vector<Expiry> expiries;
  };
  /// What the certificates of a listener have in common.
  struct Trust {
    std::vector<X509Ptr> authorities;
    std::vector<X509CrlPtr> revocations;
    KeyPtr dh;
  };
  using Warnings = std::vector<std::string>;

  explicit Context(Options options) : options_(std::move(options)) {}

  /// With `previous`, its certificates are kept instead of being read.
  static Result<Loaded> create(Options options, const std::shared_ptr<const TicketKeys>& ticket_keys,
                               const Context* previous);
  Result<void> load_all(const std::shared_ptr<const TicketKeys>& ticket_keys, const Context* previous,
                        Warnings& warnings);
  Result<void> share_tickets(const std::shared_ptr<const TicketKeys>& keys, const Trust& trust);
  Result<Trust> load_trust(Warnings& warnings) const;
  Result<std::unique_ptr<Identity>> load_identity(const Certificate& certificate, const Trust& trust,
                                                  const Identity* previous, Warnings& warnings) const;
  Result<void> use_certificate(Identity& identity, const Certificate& certificate, Warnings& warnings) const;
  static bool copy_certificate(const Identity& from, Identity& to);
  Result<void> set_versions(SSL_CTX* context) const;
  Result<void> set_ciphers(SSL_CTX* context, Warnings& warnings) const;
  void set_trust(SSL_CTX* context, const Trust& trust) const;
  void set_sessions(SSL_CTX* context) const;
  std::string setting(std::string_view last) const { return options_.setting + "." + std::string(last); }

  // --- OpenSSL's callbacks; `self` is a const Context*, `identity` a const Identity*
  static int choose_host(SSL* ssl, int* alert, void* self);
  static int choose_protocol(SSL* ssl, const unsigned char** out, unsigned char* out_size,
                             const unsigned char* offered, unsigned offered_size, void* self);
  static int staple(SSL* ssl, void* identity);
  static unsigned find_psk(SSL* ssl, const char* name, unsigned char* psk, unsigned psk_bytes_max);

  const Options options_;
  std::unique_ptr<Identity> main_;
  std::vector<std::unique_ptr<Identity>> others_;  ///< by SNI
  std::string protocols_;                          ///< ALPN's own form
  PskTable psk_;
  std::vector<Expiry> trust_expiries_;
  std::optional<PskPreference> psk_preference_;
  std::shared_ptr<const SessionTickets> tickets_;
};

struct Context::Loaded {
  std::shared_ptr<const Context> context;
  std::vector<std::string> warnings;  ///< an expired certificate, an unknown cipher
};

}  // namespace meshmq::tls
