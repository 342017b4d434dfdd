#pragma once
// Something that happened to a client or a message, as rules see it. All views are borrowed from the caller.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "base/time.hpp"
#include "mqtt/message.hpp"
#include "mqtt/packet.hpp"
#include "mqtt/types.hpp"

namespace meshmq::mqtt {

enum class EventKind : std::uint8_t {
  message_publish,
  message_dropped,
  message_delivered,
  message_acked,
  delivery_dropped,
  client_connect,
  client_connack,
  client_connected,
  client_disconnected,
  client_subscribe,
  client_unsubscribe,
  session_subscribed,
  session_unsubscribed,
  session_terminated,
  client_check_authn_complete,
  client_check_authz_complete,
  alarm_activated,
  alarm_deactivated,
  source_message,  ///< received by an MQTT source, for rules only
  // For hook servers only.
  subscribe_packet,
  unsubscribe_packet,
  session_created,
  session_resumed,
  session_discarded,
  session_taken_over,
};

/// A set of event kinds, one bit each.
using EventMask = std::uint32_t;
constexpr EventMask mask_of(EventKind kind) {
  return EventMask{1} << static_cast<unsigned>(kind);
}

/// An empty text means that the value is not known.
struct EventClient {
  std::string_view client_id{};
  std::string_view username{};
  std::string_view peername{};  ///< ip:port
  std::string_view mountpoint{};
  std::uint16_t listener_port = 0;
  Version version = Version::v3_1_1;
  std::uint16_t keepalive_s = 0;
  std::uint16_t receive_maximum = 0;
  std::uint32_t expiry_s = 0;
  bool clean_start = true;
  bool bridge = false;
  WallMillis connected_at = 0;
  std::span<const std::pair<std::string, std::string>> attributes{};
  std::string_view cn{};  ///< of its certificate; for hook servers only
  std::string_view dn{};
};

struct Event {
  EventKind kind = EventKind::message_publish;
  /// The publisher of a published or dropped message; otherwise the client that the event happened to.
  EventClient client{};
  const Message* message = nullptr;
  std::string_view from_username{};  ///< the publisher of a delivered message
  bool dup = false;
  /// The filter of a subscription, or the topic of an authorization check.
  std::string_view topic{};
  QoS qos = QoS::at_most_once;  ///< of the delivery or subscription
  bool no_local = false;
  bool retain_as_published = false;
  std::uint8_t retain_handling = 0;
  /// EMQ X's word for the cause or the result: `keepalive_timeout`, `queue_full`, `success`, `deny`.
  std::string_view reason{};
  std::string_view action{};  ///< of an authorization check: `publish` or `subscribe`
  /// The name of the alarm, the MQTT source (`mqtt:name`) or the source of an authorization decision.
  std::string_view name{};
  std::string_view text{};  ///< the message of an alarm
  bool superuser = false;
  /// The MQTT 5 properties of the packet that caused the event, encoded, without their length.
  std::string_view properties{};
  std::span<const Subscription> subscriptions{};  ///< of subscribe_packet and unsubscribe_packet
};

}  // namespace meshmq::mqtt
