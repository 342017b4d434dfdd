#pragma once
// The comparisons of wall-clock times that remain for nodes and data of version 0.2 and earlier.

#include "base/time.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

struct OlderNodes {
  /// A member of the cluster may lack cluster::wire::feature_identity.
  bool present = false;

  /// For a message that is routed some time after it was made. On those nodes, a session that has moved
  /// ignores messages that seem older than its arrival.
  mqtt::MessageParts for_late_routing(const mqtt::Message& message, Now now) const {
    mqtt::MessageParts parts = message.parts();
    if (present) parts.created_at = now.wall;
    return parts;
  }

  /// For sessions without an id, which remain on disk after the last such node. Each node that a session
  /// passes converts its creation time to its own clock.
  static bool is_same_creation(WallMillis a, WallMillis b) {
    constexpr WallMillis conversion_error = 50;
    return a >= b - conversion_error && a <= b + conversion_error;
  }
};

}  // namespace meshmq::broker
