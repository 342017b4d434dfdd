#include "rule/sql/columns.hpp"

#include <algorithm>
#include <iterator>

namespace meshmq::rule {
namespace {

// clang-format off
constexpr std::string_view all_column_names[] = {
    "event", "id", "clientid", "username", "from_clientid", "from_username", "peerhost", "peername",
    "sockname", "server", "mountpoint", "proto_name", "proto_ver", "keepalive", "clean_start",
    "expiry_interval", "receive_maximum", "is_bridge", "topic", "payload", "qos", "flags", "dup", "retain",
    "opts", "reason", "reason_code", "action", "result", "authz_source", "is_anonymous", "is_superuser",
    "name", "message", "details", "pub_props", "puback_props", "conn_props", "disconn_props", "sub_props",
    "unsub_props", "headers", "client_attrs", "publish_received_at", "message_received_at", "connected_at",
    "disconnected_at", "activated_at", "deactivated_at", "timestamp", "node", "metadata"};
// clang-format on
static_assert(std::size(all_column_names) == static_cast<std::size_t>(Column::none));

ColumnSet columns_of_messages(bool v5) {
  using enum Column;
  return column_set(id, clientid, username, peerhost, topic, payload, qos, flags, pub_props,
                    publish_received_at) |
         (v5 ? column_set(peername, client_attrs) : column_set(headers));
}

ColumnSet own_columns(mqtt::EventKind kind, bool v5) {
  using enum Column;
  using Kind = mqtt::EventKind;
  const ColumnSet delivery = columns_of_messages(v5) | column_set(from_clientid, from_username);
  const ColumnSet client = column_set(clientid, username) | (v5 ? column_set(client_attrs) : 0);
  const ColumnSet connection = client | column_set(peername, sockname, proto_name, proto_ver);
  const ColumnSet connect = connection | column_set(keepalive, clean_start, expiry_interval, conn_props);
  const ColumnSet filter = client | column_set(peerhost, topic, qos) | (v5 ? column_set(peername) : 0);
  switch (kind) {
    case Kind::message_publish:
      return columns_of_messages(v5);
    case Kind::message_dropped:
      return columns_of_messages(v5) | column_set(reason);
    case Kind::message_delivered:
      return delivery;
    case Kind::message_acked:
      return delivery | column_set(puback_props);
    case Kind::delivery_dropped:
      return delivery | column_set(reason);
    case Kind::client_connect:
      return connect;
    case Kind::client_connack:
      return connect | column_set(reason_code);
    case Kind::client_connected:
      return connect | column_set(mountpoint, receive_maximum, is_bridge, connected_at);
    case Kind::client_disconnected:
      return connection | column_set(reason, disconn_props, disconnected_at) |
             (v5 ? column_set(connected_at) : 0);
    case Kind::client_subscribe:
      return filter | column_set(opts, sub_props);
    case Kind::session_subscribed:
      return filter | column_set(sub_props);
    case Kind::client_unsubscribe:
    case Kind::session_unsubscribed:
      return filter | column_set(unsub_props);
    case Kind::session_terminated:
      return client | column_set(reason);
    case Kind::client_check_authn_complete:
      return client | column_set(peername, reason_code, is_anonymous, is_superuser);
    case Kind::client_check_authz_complete:
      return client | column_set(peername, peerhost, topic, action, result, authz_source);
    case Kind::alarm_activated:
      return column_set(name, message, details, activated_at);
    case Kind::alarm_deactivated:
      return column_set(name, message, details, deactivated_at);
    case Kind::source_message:
      return column_set(id, server, topic, payload, qos, dup, retain, pub_props, message_received_at);
    case Kind::subscribe_packet:
    case Kind::unsubscribe_packet:
    case Kind::session_created:
    case Kind::session_resumed:
    case Kind::session_discarded:
    case Kind::session_taken_over:
      break;  // no rule can select these
  }
  return 0;
}

}  // namespace

ColumnSet columns_of(mqtt::EventKind kind, Dialect dialect) {
  return own_columns(kind, dialect == Dialect::v5) |
         column_set(Column::event, Column::timestamp, Column::node, Column::metadata);
}

std::string_view name_of(Column column) {
  return all_column_names[static_cast<std::size_t>(column)];
}

Column column_named(std::string_view name) {
  return static_cast<Column>(std::find(std::begin(all_column_names), std::end(all_column_names), name) -
                             all_column_names);
}

}  // namespace meshmq::rule
