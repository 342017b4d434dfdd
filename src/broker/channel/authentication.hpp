#pragma once
// How far a client has come in proving who it is.

#include <memory>
#include <string>

#include "broker/channel/cached_authorization.hpp"
#include "broker/contract/admission.hpp"
#include "broker/contract/ports.hpp"
#include "broker/contract/traffic.hpp"

namespace meshmq::broker {

/// Of a channel that has asked the node; while it is connected, of one that may prove itself again or
/// has a Standing.
struct Authentication {
  AdmissionToken exchange;           ///< of AdmissionPort::ask(), until it is over; 0: none
  bool clients_turn = false;         ///< in the exchange, AUTH is due
  bool asked_about_session = false;  ///< see Authenticating::ask_about_session()
  /// The answer; from then until the client is connected.
  std::unique_ptr<Admission> admission;
  std::string method;    ///< empty: a password, or nothing
  std::string username;  ///< proven by the method
  /// CONNECT as it came, until the client is connected. Only with a method: AUTH comes behind it.
  std::string connect;
  Traffic traffic{};        ///< AUTH, until the client is connected
  std::string assigned_id;  ///< of a client that brought none, until it is connected
  std::unique_ptr<CachedAuthorization> cached_auth;
};

}  // namespace meshmq::broker
