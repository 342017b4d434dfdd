#include "node/forwarding/handover_wire.hpp"

#include <string>

#include "base/bytes.hpp"
#include "node/forwarding/hint_batch.hpp"

namespace meshmq::node {

mqtt::MessagePtr encode_handover(std::span<const broker::JournalHint>& hints, WallMillis now) {
  constexpr std::size_t handover_bytes = 256 * 1024;
  std::string payload;
  ByteWriter w(payload);
  w.u64(static_cast<std::uint64_t>(now));
  for (; !hints.empty() && payload.size() < handover_bytes; hints = hints.subspan(1))
    w.bytes32(hint_value(hints.front()));
  return mqtt::Message::make(
      {.topic = handover_topic, .payload = payload, .qos = mqtt::QoS::at_least_once, .created_at = now});
}

std::vector<broker::JournalHint> decode_handover(const mqtt::Message& message) {
  return read_hint_batch(message).hints;
}

}  // namespace meshmq::node
