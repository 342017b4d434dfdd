#pragma once
// What connections report to the consumers of declared queues.

#include <string_view>

#include "base/time.hpp"
#include "mqtt/packet.hpp"

namespace meshmq::broker {

struct Session;

class ConsumerEvents {
 public:
  virtual ~ConsumerEvents() = default;
  /// The session has connected, or its shared subscriptions have changed.
  virtual void groups_changed(const Session& session) = 0;
  /// The same for one stored filter.
  virtual void subscription_changed(const Session& session, std::string_view filter) = 0;
  /// PUBACK for a leased message, which has left the in-flight window.
  virtual void acknowledged(Session& session, const mqtt::Ack& packet, Now now) = 0;
  /// Removes the leased messages from the in-flight window. `cleanly`: by a normal DISCONNECT.
  virtual void disconnected(Session& session, bool cleanly) = 0;
};

}  // namespace meshmq::broker
