#include "node/forwarding/handover_wire.hpp"

#include <string>

#include "base/bytes.hpp"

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
  std::vector<broker::JournalHint> hints;
  ByteReader all(message.payload());
  const WallMillis clock_ahead = message.created_at() - all.time();
  while (all.ok() && !all.at_end()) {
    ByteReader r(all.bytes32());
    if (r.u8() != broker::journal_row_version) break;
    const std::string_view node = r.bytes16();
    const bool for_residents = r.u8() != 0;
    if (const auto hinted = mqtt::Message::decode(r.rest(), clock_ahead, message.origin()))
      hints.push_back({0, std::string(node), *hinted, for_residents});
  }
  return hints;
}

}  // namespace meshmq::node
