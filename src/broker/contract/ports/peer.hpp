#pragma once
// The client's end of a connection.

#include <cstdint>
#include <memory>
#include <string>

namespace meshmq::broker {

/// A client's certificate or pre-shared key, which only the shell can read.
struct TlsCredential {
  virtual ~TlsCredential() = default;
};

/// What the shell knows about a client before CONNECT, from the socket, a proxy or the client's certificate.
/// Empty: unknown.
struct Peer {
  std::string name = {};            ///< ip:port; behind a proxy, the original address if it is passed on
  std::string username = {};        ///< overrides CONNECT's (peer_cert_as_username)
  std::string clientid = {};        ///< overrides CONNECT's (peer_cert_as_clientid)
  std::string cn = {};              ///< common name of the client's certificate
  std::string dn = {};              ///< its whole subject
  std::string certificate = {};     ///< DER in Base64, only if a backend needs it
  std::uint16_t zone = 0;           ///< of the listener; see Config::zone()
  std::uint16_t listener_port = 0;  ///< 0: none
  std::shared_ptr<const TlsCredential> tls_credential = {};

  bool identified() const {
    return tls_credential || !username.empty() || !clientid.empty() || !cn.empty() || !dn.empty() ||
           !certificate.empty();
  }
};

}  // namespace meshmq::broker
