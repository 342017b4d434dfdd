#pragma once
// The certificate or pre-shared key of a connected client. Includes OpenSSL.

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "broker/contract/ports/peer.hpp"
#include "tls/context.hpp"

namespace meshmq::net {

/// Thread rule: the worker of its connection.
class ClientCredential final : public broker::TlsCredential {
 public:
  /// `ssl` has completed its handshake under `context`.
  ClientCredential(std::shared_ptr<const tls::Context> context, const SSL* ssl)
      : accepted_by_(std::move(context)), psk_identity_(tls::Context::psk_identity(ssl)) {
    if (X509* own = SSL_get1_peer_certificate(ssl)) chain_.emplace_back(own);
    STACK_OF(X509)* others = SSL_get_peer_cert_chain(ssl);
    for (int i = 0; i < sk_X509_num(others); ++i) {
      X509_up_ref(sk_X509_value(others, i));
      chain_.emplace_back(sk_X509_value(others, i));
    }
  }

  /// Why `current` would refuse the client; empty if it would not, is another listener's, or cannot tell.
  std::string_view denial(const std::shared_ptr<const tls::Context>& current) const {
    if (current == accepted_by_ || current->options().setting != accepted_by_->options().setting) return {};
    if (chain_.empty())
      return current->has_same_psk(psk_identity_, *accepted_by_)
                 ? ""
                 : "its pre-shared key was changed or removed";
    const int result = current->verify(chain_);
    if (result == X509_V_OK && current->options().verify_peer) accepted_by_ = current;
    if (result == X509_V_ERR_CERT_REVOKED) return "its certificate is revoked";
    if (result == X509_V_ERR_UNABLE_TO_GET_CRL) return {};
    // A session ticket omits the client's intermediate certificates, so neither context can verify it.
    if (result == X509_V_OK || accepted_by_->verify(chain_) != X509_V_OK) return {};
    return "its listener no longer trusts its certificate";
  }

 private:
  mutable std::shared_ptr<const tls::Context> accepted_by_;  ///< the last one, so that it is verified once
  std::string psk_identity_;
  std::vector<tls::X509Ptr> chain_;  ///< the client's own certificate first
};

}  // namespace meshmq::net
