#pragma once
// Names from a client's certificate. Includes OpenSSL.

#include <openssl/x509.h>

#include <string>
#include <vector>

#include "tls/options.hpp"

namespace meshmq::tls {

/// The certificate's common name; empty if it has none.
std::string common_name(X509* certificate);
/// RFC 4514: the last part of the name first, UTF-8.
std::string distinguished_name(X509* certificate);
/// The value of the certificate that identifies the client.
std::string peer_cert_value(X509* certificate, PeerCertAs what);
/// The DNS names for which it was made; the common name if there are none.
std::vector<std::string> host_names(X509* certificate);
/// Whether the requested `host` matches `pattern`; both are in lower case. `*.` matches one label (RFC 6125).
bool host_matches(const std::string& pattern, const std::string& host);

}  // namespace meshmq::tls
