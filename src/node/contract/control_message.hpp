#pragma once
// The messages that workers send each other among those of clients, within a node and between nodes.

#include <cstdint>
#include <string_view>

#include "mqtt/message.hpp"

namespace meshmq::node {

// On the wire and on disk, the topic states the kind. No client can publish to a topic with a null character
// [MQTT-1.5.4-2]. No wildcard matches a leading `$` [MQTT-4.7.2-1], so a node that does not know such a topic
// delivers the message to no client.
inline constexpr std::string_view flush_barrier_topic{"\0", 1};
inline constexpr std::string_view slow_down_topic{"$\0slow_down", 11};
inline constexpr std::string_view lease_topic{"$\0lease", 7};
inline constexpr std::string_view stream_topic{"$\0fetch", 7};
inline constexpr std::string_view stranded_topic{"$\0stranded", 10};
inline constexpr std::string_view worker_acks_topic{"$\0receipts", 10};
inline constexpr std::string_view hint_batch_topic{"$\0late", 6};
inline constexpr std::string_view handover_topic{"$\0handover", 10};

enum class ControlKind : std::uint8_t {
  none,  ///< an ordinary message, a malformed control message, or one of a later version
  flush_barrier,
  slow_down,
  lease,
  stream,
  stranded_signal,
  worker_acks,
  hint_batch,
  handover,
};

/// Hot path: this test spares ordinary messages the call of control_kind().
inline bool is_control_message(const mqtt::Message& message) {
  const std::string_view topic = message.topic();
  return topic.front() == '\0' || topic.starts_with(std::string_view("$\0", 2));
}

ControlKind control_kind(const mqtt::Message& message);

/// Whether the payload consists of hints. Their sender keeps them, so the message needs no hint of its own.
inline bool carries_hints(const mqtt::Message& message) {
  if (!is_control_message(message)) return false;
  const ControlKind kind = control_kind(message);
  return kind == ControlKind::hint_batch || kind == ControlKind::handover;
}

}  // namespace meshmq::node
