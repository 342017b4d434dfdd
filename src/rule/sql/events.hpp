#pragma once
// The events that FROM can name, and their columns.

#include <span>
#include <string_view>
#include <vector>

#include "mqtt/event.hpp"
#include "rule/contract/definitions.hpp"
#include "rule/contract/value.hpp"

namespace meshmq::rule {

struct EventType {
  mqtt::EventKind kind = mqtt::EventKind::message_publish;
  std::string_view topic{};     ///< `$events/client_connected`
  std::string_view topic_v5{};  ///< `$events/client/connected`; both dialects accept both
  std::string_view name{};      ///< the column `event`: `client.connected`
  std::string_view title{};
  std::string_view description{};
  std::string_view sql_example{};
};

/// In the order of mqtt::EventKind.
std::span<const EventType> event_types();
const EventType& event_type(mqtt::EventKind kind);

std::vector<std::string_view> column_names(mqtt::EventKind kind, Dialect dialect);
/// An object with an example value for every column.
Value example_columns(mqtt::EventKind kind, Dialect dialect);
/// The part of example_columns() that a form for the SQL test offers.
Value test_columns(mqtt::EventKind kind, Dialect dialect);

}  // namespace meshmq::rule
