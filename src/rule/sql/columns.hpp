#pragma once
// The columns that events can have, and which event has which.

#include <cstdint>
#include <string_view>

#include "mqtt/event.hpp"
#include "rule/contract/definitions.hpp"

namespace meshmq::rule {

/// In the order of `SELECT *`, and of the names in columns.cpp.
enum class Column : std::uint8_t {
  event,
  id,
  clientid,
  username,
  from_clientid,
  from_username,
  peerhost,
  peername,
  sockname,
  server,
  mountpoint,
  proto_name,
  proto_ver,
  keepalive,
  clean_start,
  expiry_interval,
  receive_maximum,
  is_bridge,
  topic,
  payload,
  qos,
  flags,
  dup,
  retain,
  opts,
  reason,
  reason_code,
  action,
  result,
  authz_source,
  is_anonymous,
  is_superuser,
  name,
  message,
  details,
  pub_props,
  puback_props,
  conn_props,
  disconn_props,
  sub_props,
  unsub_props,
  headers,
  client_attrs,
  publish_received_at,
  message_received_at,
  connected_at,
  disconnected_at,
  activated_at,
  deactivated_at,
  timestamp,
  node,
  metadata,
  none,
};

/// One bit for each column.
using ColumnSet = std::uint64_t;

constexpr ColumnSet column_set(auto... columns) {
  return ((ColumnSet{1} << static_cast<unsigned>(columns)) | ...);
}

ColumnSet columns_of(mqtt::EventKind kind, Dialect dialect);
std::string_view name_of(Column column);
/// Column::none if no event has it.
Column column_named(std::string_view name);

}  // namespace meshmq::rule
