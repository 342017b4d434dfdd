#pragma once
// Authentication requests to the control thread.

#include <string>

#include "broker/contract/ports.hpp"
#include "broker/contract/ports/admission.hpp"
#include "broker/contract/settings/flapping.hpp"

namespace meshmq::broker {

/// Each request is answered by Connecting::admission_done(token). Never calls back from within a call.
class AdmissionPort {
 public:
  virtual ~AdmissionPort() = default;
  virtual void ask(AdmissionToken token, AdmissionRequest request) = 0;
  /// The client's next message in the same exchange.
  virtual void ask_more(AdmissionToken token, std::string data) = 0;
  /// The client has disconnected: no response is needed.
  virtual void withdraw(AdmissionToken token) = 0;
  /// The client has closed its side of the connection. A response follows, but is not worth queuing for.
  virtual void abandon(AdmissionToken) {}
  /// A client reconnects more often than flapping_detect_policy allows.
  virtual void flapping(FlappingClient client) = 0;
  /// Answered by Publishing::settled(), if there is a token.
  virtual void run_commands(PublishToken token, SecurityCommands commands) = 0;
};

}  // namespace meshmq::broker
