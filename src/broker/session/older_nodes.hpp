#pragma once
// The comparisons of wall-clock times that remain for nodes and data of version 0.2 and earlier.

#include "base/time.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker::older_nodes {

/// For a message that is routed some time after it was made. On those nodes, a session that has moved ignores
/// messages that seem older than its arrival.
inline mqtt::MessageParts redated(const mqtt::Message& message, Now now) {
  mqtt::MessageParts parts = message.parts();
  parts.created_at = now.wall;
  return parts;
}

/// Their sessions have no id. Each node that a session passes converts its creation time to its own clock.
inline bool is_same_creation(WallMillis a, WallMillis b) {
  constexpr WallMillis conversion_error = 50;
  return a >= b - conversion_error && a <= b + conversion_error;
}

}  // namespace meshmq::broker::older_nodes
