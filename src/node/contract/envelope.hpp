#pragma once
// A message for another worker of the node, with whom it is for.

#include <cstdint>
#include <string_view>

#include "broker/contract/shared_pick.hpp"
#include "mqtt/message.hpp"

namespace meshmq::node {

/// The worker that wants to hear when a parcel is kept, and its name for that.
struct WorkerAck {
  std::uint64_t id : 48 = 0;  ///< 0: nobody does
  std::uint64_t worker : 16 = 0;
};

/// Thread rule: crosses threads by move or copy; both parts are immutable.
struct Envelope {
  mqtt::MessagePtr message;
  broker::PickListPtr picks{};  ///< nullptr: for the ordinary subscribers there
  WorkerAck worker_ack{};

  bool ordinary() const { return picks == nullptr || picks->ordinary(); }
};

/// Workers send each other words of their own, under topics that no client can publish to [MQTT-1.5.4-2].
inline bool is_control_message(const Envelope& envelope) {
  const std::string_view topic = envelope.message->topic();
  return topic.front() == '\0' || topic.starts_with(std::string_view("$\0", 2));
}

}  // namespace meshmq::node
