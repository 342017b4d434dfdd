#pragma once
// Backpressure: a control message that tells a publisher's worker that a subscriber cannot keep up.

#include <string_view>

#include "mqtt/message.hpp"
#include "node/contract/envelope.hpp"

namespace meshmq::node {

/// No client can publish to it [MQTT-1.5.4-2], and no wildcard matches it [MQTT-4.7.2-1], so a node that does
/// not know this message delivers it to no client.
inline constexpr std::string_view slow_down_topic{"$\0slow_down", 11};

inline bool is_slow_down(const Envelope& envelope) {
  return envelope.message->topic() == slow_down_topic;
}

inline Envelope make_slow_down(std::string_view client_id) {
  return {mqtt::Message::make({.topic = slow_down_topic, .publisher = client_id})};
}

}  // namespace meshmq::node
