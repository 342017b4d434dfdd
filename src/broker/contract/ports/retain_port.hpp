#pragma once
// Messages that the node stores: retained and delayed ones.

#include "base/time.hpp"
#include "broker/contract/ports.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

/// Answered by Publishing::settled() or Broker::publish_refused(), unless the token is 0. Never calls back
/// from within a call.
class RetainPort {
 public:
  virtual ~RetainPort() = default;
  /// Stores a retained message; an empty payload deletes it. Call it before Router::route() of the same
  /// message and pass on the result: whether the message is unsettled until it is stored.
  virtual bool retain(const mqtt::MessagePtr& message, PublishToken token) = 0;
  /// Stores a message and publishes it when it is due. An `admitted` one is a rule's copy of a message that
  /// has been routed. It is not refused, because its publisher would then send that message again.
  virtual void delay(const mqtt::MessagePtr& message, WallMillis due, PublishToken token, bool admitted) = 0;
};

}  // namespace meshmq::broker
