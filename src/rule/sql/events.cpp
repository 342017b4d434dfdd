#include "rule/sql/events.hpp"

#include <bit>
#include <iterator>

#include "rule/sql/columns.hpp"

namespace meshmq::rule {
namespace {

constexpr EventType all_event_types[] = {
    {mqtt::EventKind::message_publish, "$events/message_publish", "$events/message_publish",
     "message.publish", "Message published",
     "A client published a message. FROM names topic filters for this event.",
     R"(SELECT payload.msg AS msg FROM "t/#" WHERE msg = 'hello')"},
    {mqtt::EventKind::message_dropped, "$events/message_dropped", "$events/message/dropped",
     "message.dropped", "Message dropped", "A message had no subscriber.",
     R"(SELECT * FROM "$events/message_dropped")"},
    {mqtt::EventKind::message_delivered, "$events/message_delivered", "$events/message/delivered",
     "message.delivered", "Message delivered", "A message was sent to a subscriber.",
     R"(SELECT * FROM "$events/message_delivered")"},
    {mqtt::EventKind::message_acked, "$events/message_acked", "$events/message/acked", "message.acked",
     "Message acknowledged", "A subscriber acknowledged a message.",
     R"(SELECT * FROM "$events/message_acked")"},
    {mqtt::EventKind::delivery_dropped, "$events/delivery_dropped", "$events/message/delivery_dropped",
     "delivery.dropped", "Delivery dropped", "A message was dropped on its way to one subscriber.",
     R"(SELECT * FROM "$events/delivery_dropped")"},
    {mqtt::EventKind::client_connect, "$events/client_connect", "$events/client/connect", "client.connect",
     "CONNECT received", "A client sent CONNECT.", R"(SELECT * FROM "$events/client_connect")"},
    {mqtt::EventKind::client_connack, "$events/client_connack", "$events/client/connack", "client.connack",
     "CONNACK sent", "A connection was accepted or refused.", R"(SELECT * FROM "$events/client_connack")"},
    {mqtt::EventKind::client_connected, "$events/client_connected", "$events/client/connected",
     "client.connected", "Client connected", "A client connected.",
     R"(SELECT * FROM "$events/client_connected")"},
    {mqtt::EventKind::client_disconnected, "$events/client_disconnected", "$events/client/disconnected",
     "client.disconnected", "Client disconnected", "A connection ended.",
     R"(SELECT * FROM "$events/client_disconnected")"},
    {mqtt::EventKind::client_subscribe, "$events/client_subscribe", "$events/client/subscribe",
     "client.subscribe", "SUBSCRIBE received", "A client asked to subscribe to a topic filter.",
     R"(SELECT * FROM "$events/client_subscribe")"},
    {mqtt::EventKind::client_unsubscribe, "$events/client_unsubscribe", "$events/client/unsubscribe",
     "client.unsubscribe", "UNSUBSCRIBE received", "A client asked to unsubscribe from a topic filter.",
     R"(SELECT * FROM "$events/client_unsubscribe")"},
    {mqtt::EventKind::session_subscribed, "$events/session_subscribed", "$events/session/subscribed",
     "session.subscribed", "Subscribed", "A subscription was added.",
     R"(SELECT * FROM "$events/session_subscribed")"},
    {mqtt::EventKind::session_unsubscribed, "$events/session_unsubscribed", "$events/session/unsubscribed",
     "session.unsubscribed", "Unsubscribed", "A subscription was removed.",
     R"(SELECT * FROM "$events/session_unsubscribed")"},
    {mqtt::EventKind::session_terminated, "$events/session_terminated", "$events/session/terminated",
     "session.terminated", "Session terminated", "A session ended.",
     R"(SELECT * FROM "$events/session_terminated")"},
    {mqtt::EventKind::client_check_authn_complete, "$events/client_check_authn_complete",
     "$events/auth/check_authn_complete", "client.check_authn_complete", "Authentication completed",
     "A client was authenticated or refused.", R"(SELECT * FROM "$events/client_check_authn_complete")"},
    {mqtt::EventKind::client_check_authz_complete, "$events/client_check_authz_complete",
     "$events/auth/check_authz_complete", "client.check_authz_complete", "Authorization completed",
     "A publish or subscribe was allowed or denied.",
     R"(SELECT * FROM "$events/client_check_authz_complete")"},
    {mqtt::EventKind::alarm_activated, "$events/sys/alarm_activated", "$events/sys/alarm_activated",
     "alarm.activated", "Alarm activated", "An alarm was raised.",
     R"(SELECT * FROM "$events/sys/alarm_activated")"},
    {mqtt::EventKind::alarm_deactivated, "$events/sys/alarm_deactivated", "$events/sys/alarm_deactivated",
     "alarm.deactivated", "Alarm deactivated", "An alarm was cleared.",
     R"(SELECT * FROM "$events/sys/alarm_deactivated")"},
    {mqtt::EventKind::source_message, "$bridges/mqtt:*", "$bridges/mqtt:*", "$bridges/mqtt:*",
     "Message from an MQTT source", "An MQTT source received a message from another broker.",
     R"(SELECT * FROM "$bridges/mqtt:my_source")"},
};
static_assert(std::size(all_event_types) == static_cast<std::size_t>(mqtt::EventKind::source_message) + 1);

}  // namespace

std::span<const EventType> event_types() {
  return all_event_types;
}

const EventType& event_type(mqtt::EventKind kind) {
  return all_event_types[static_cast<std::size_t>(kind)];
}

std::vector<std::string_view> column_names(mqtt::EventKind kind, Dialect dialect) {
  std::vector<std::string_view> names;
  for (ColumnSet rest = columns_of(kind, dialect); rest != 0; rest &= rest - 1) {
    names.push_back(name_of(static_cast<Column>(std::countr_zero(rest))));
  }
  return names;
}

}  // namespace meshmq::rule
