#pragma once
// Skips the TLS handshakes that have waited too long in a listener's backlog.

#include "base/time.hpp"

namespace meshmq::net {

struct WaitingInput {
  Duration age{};  ///< since the last data arrived
  bool peer_closed = false;
};
/// Asks the kernel. Returns the defaults for a socket that is not TCP.
WaitingInput waiting_input(int socket);

/// The backlog is first in, first out. Once it is longer than clients wait, the next one has always left, or
/// will leave during its handshake, and nobody connects. So if many have left, those that are nearly as old
/// are closed too. Thread rule: one owner.
class HandshakeShedding {
 public:
  /// Whether to close this connection instead of starting its key exchange.
  bool sheds(WaitingInput input, TimePoint now);

 private:
  int departures_ = 0;  ///< rises while more than a fifth of the clients have left
  Duration age_max_{};
  TimePoint age_max_expires_{};
};

}  // namespace meshmq::net
