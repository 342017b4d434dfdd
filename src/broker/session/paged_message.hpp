#pragma once
// A message that waits far back in a queue, and whose content is on disk only.

#include <cstdint>
#include <string>

#include "base/bytes.hpp"
#include "broker/contract/outgoing.hpp"

namespace meshmq::broker {

/// The stand-in keeps topic, id and times, so that limits, priorities and merges need no disk. Its payload
/// is the size of the whole.
inline mqtt::MessagePtr paged_out_form(const mqtt::Message& message) {
  std::string size;
  ByteWriter(size).u32(static_cast<std::uint32_t>(message.footprint()));
  mqtt::MessageParts parts = message.parts();
  parts.payload = size;
  parts.properties = parts.publisher = {};
  return mqtt::Message::make(parts);
}

/// `stand_in` is made for the first reader of a message, and shared by the others.
inline void page_out(Outgoing& outgoing, mqtt::MessagePtr& paged_out) {
  if (!paged_out) paged_out = paged_out_form(*outgoing.message);
  outgoing.message = paged_out;
  outgoing.paged = true;
}

inline std::size_t whole_footprint(const Outgoing& outgoing) {
  return outgoing.paged ? ByteReader(outgoing.message->payload()).u32() : outgoing.message->footprint();
}

/// The front of a queue stays in memory. So do small messages, and those that a group may want back.
inline bool is_worth_paging(const Outgoing& outgoing, std::size_t messages_ahead, std::size_t bytes_ahead) {
  constexpr std::size_t front_messages = 100;
  constexpr std::size_t front_bytes = 256 * 1024;
  constexpr std::size_t content_bytes_min = 32;
  const mqtt::Message& message = *outgoing.message;
  return (messages_ahead >= front_messages || bytes_ahead >= front_bytes) && !outgoing.group &&
         message.payload().size() + message.properties().size() >= content_bytes_min;
}

}  // namespace meshmq::broker
