#pragma once
// From a listener's configuration to what the network needs of it.

#include <memory>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "config/contract/config.hpp"
#include "net/listeners/listener.hpp"
#include "net/tls/tls_listener.hpp"

namespace meshmq::server {

struct ListenerSetup {
  net::ListenerOptions options;
  std::shared_ptr<net::TlsListener> tls;  ///< nullptr: without
};

/// `mqtt:ssl:external`, as operators name it.
std::string listener_id(const config::Listener& listener);
/// Reads the certificates; fails with a sentence for the operator, and adds others to `warnings`.
Result<ListenerSetup> prepare_listener(const config::Listener& listener, std::vector<std::string>& warnings,
                                       std::shared_ptr<const tls::TicketKeys> ticket_keys = nullptr);

}  // namespace meshmq::server
