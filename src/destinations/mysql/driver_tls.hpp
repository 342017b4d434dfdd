#pragma once
// Verifies a MySQL server's certificate where the client library would not.

#include <errmsg.h>
#include <mysql.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <cstdio>
#include <string>
#include <string_view>

#include "db/options.hpp"

namespace meshmq::db {

/// Applies TlsOptions to one login, and must live until that has ended. Create it after the server's
/// greeting.
///
/// Connector/C 3.3 always checks the CA, and the name if asked to. Version 3.4 checks both or neither, and
/// never the name of a loopback server, so there a callback replaces its verification.
class MysqlVerification {
 public:
  MysqlVerification(MYSQL* handle, const TlsOptions& tls) : handle_(handle), checks_name_(tls.checks_name()) {
    current = this;
#ifdef MARIADB_TLS_VERIFY_HOST
    const auto verifies = static_cast<my_bool>(tls.on && tls.verify);
    if (verifies != 0 && uses_openssl())
      mysql_optionsv(handle_, MARIADB_OPT_TLS_VERIFICATION_CALLBACK, reinterpret_cast<void*>(&verify));
#else
    const auto verifies = static_cast<my_bool>(tls.on && checks_name_);
#endif
    mysql_options(handle_, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verifies);
  }
  MysqlVerification(const MysqlVerification&) = delete;
  MysqlVerification& operator=(const MysqlVerification&) = delete;
  ~MysqlVerification() {
    current = nullptr;
  }

 private:
#ifdef MARIADB_TLS_VERIFY_HOST
  /// The first members of MARIADB_TLS, whose header includes one that is not installed.
  struct LibraryTls {
    void* data;
    void* transport;
    SSL* ssl;
  };

  static bool uses_openssl() {
    const char* library = "";
    mariadb_get_infov(nullptr, MARIADB_TLS_LIBRARY, &library);
    return std::string_view(library).starts_with("OpenSSL");
  }

  long verdict_on(const SSL* ssl) const {
    X509* certificate = SSL_get0_peer_certificate(ssl);
    if (certificate == nullptr) return X509_V_ERR_UNSPECIFIED;
    if (const long chain = SSL_get_verify_result(ssl); chain != X509_V_OK || !checks_name_) return chain;
    const bool named = X509_check_host(certificate, handle_->host, 0, 0, nullptr) == 1 ||
                       X509_check_ip_asc(certificate, handle_->host, 0) == 1;
    return named ? X509_V_OK : X509_V_ERR_HOSTNAME_MISMATCH;
  }

  /// Runs before the password is sent. Returns 0 to accept the server.
  static int verify(const LibraryTls* tls, unsigned /*flags*/) {
    const long verdict = current->verdict_on(tls->ssl);
    if (verdict == X509_V_OK) return 0;
    NET& net = current->handle_->net;
    net.tls_verify_status |= MARIADB_TLS_VERIFY_ERROR;
    net.last_errno = CR_SSL_CONNECTION_ERROR;
    std::snprintf(net.last_error, sizeof net.last_error, "certificate verification failed: %s",
                  X509_verify_cert_error_string(verdict));
    return 1;
  }
#endif

  /// The library's callback has no argument of ours.
  static inline thread_local const MysqlVerification* current = nullptr;
  MYSQL* const handle_;
  const bool checks_name_;
};

}  // namespace meshmq::db
