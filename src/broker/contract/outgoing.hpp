#pragma once
// A message as one session is to get it.

#include <cstdint>

#include "broker/contract/group_name.hpp"
#include "broker/contract/subscription_ids.hpp"
#include "mqtt/message.hpp"
#include "mqtt/types.hpp"

namespace meshmq::broker {

/// Names a session or a message in the journal of a node; later ones are greater. 0 names none.
using RowNumber = std::uint64_t;

/// What queue, inflight window and retained backlog keep for each message.
struct Outgoing {
  mqtt::MessagePtr message;
  [[no_unique_address]] SubscriptionIds subscription_ids;
  mqtt::QoS qos = mqtt::QoS::at_most_once;
  bool retain = false;
  GroupNamePtr group{};  ///< it came by way of this shared group, whose other members may take it over
  RowNumber row = 0;     ///< of the message, if the session is durable
};

}  // namespace meshmq::broker
