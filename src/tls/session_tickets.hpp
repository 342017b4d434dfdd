#pragma once
// Session tickets that the same listener accepts on every node: docs/adr/0024-session-tickets.md.
// Includes OpenSSL.

#include <memory>
#include <vector>

#include "tls/files.hpp"
#include "tls/ticket_keys.hpp"

namespace meshmq::tls {

class SessionTickets;

/// A resumed handshake verifies no certificate. A ticket is therefore valid only where all of this is equal.
struct TicketScope {
  const Options& options;
  std::vector<SSL_CTX*> identities;  ///< for their certificates and private keys
  const std::vector<X509Ptr>& authorities;
  const std::vector<X509CrlPtr>& revocations;
  const PskTable& psk;
};

/// Makes the scope's contexts protect tickets with keys derived from `keys` and the scope. The result must
/// live as long as the contexts; nullptr if OpenSSL fails.
std::shared_ptr<const SessionTickets> use_ticket_keys(const TicketScope& scope,
                                                      std::shared_ptr<const TicketKeys> keys);

}  // namespace meshmq::tls
