#include "node/forwarding/hint_batch.hpp"

namespace meshmq::node {

namespace {

/// In the place of a row's version. Version 0.3 stops reading there.
constexpr std::uint8_t hint_numbers_tag = 0x80;
constexpr std::uint8_t direct_hints_tag = 0x81;

void read_direct_marks(ByteReader& r, std::string_view node, std::vector<broker::JournalHint>& hints) {
  if (r.bytes16() != node) return;
  for (broker::JournalHint& hint : hints) hint.came_directly = r.u8() != 0;
}

}  // namespace

void HintBatch::number(std::uint64_t outbox, std::uint64_t first) {
  std::string numbers;
  ByteWriter w(numbers);
  w.u8(hint_numbers_tag);
  w.u64(outbox);
  w.u64(first);
  ByteWriter(payload_).bytes32(numbers);
}

void HintBatch::mark_direct(std::string_view node, const std::vector<bool>& direct) {
  std::string marks;
  ByteWriter w(marks);
  w.u8(direct_hints_tag);
  w.bytes16(node);
  for (const bool is_direct : direct) w.u8(is_direct ? 1 : 0);
  ByteWriter(payload_).bytes32(marks);
}

ReceivedHints read_hint_batch(const mqtt::Message& batch, std::string_view node) {
  ReceivedHints received;
  bool intact = true;
  ByteReader all(batch.payload());
  const WallMillis clock_ahead = batch.created_at() - all.time();
  while (all.ok() && !all.at_end()) {
    ByteReader r(all.bytes32());
    const std::uint8_t version = r.u8();
    if (version == hint_numbers_tag && intact) {
      const std::uint64_t outbox = r.u64();
      received.first = r.u64();
      received.outbox = r.ok() ? outbox : 0;
    } else if (version == direct_hints_tag && intact) {
      read_direct_marks(r, node, received.hints);
    } else if (version == broker::journal_row_version) {
      const std::string_view target = r.bytes16();
      const bool for_residents = r.u8() != 0;
      const auto message = mqtt::Message::decode(r.rest(), clock_ahead, batch.origin());
      if (message) received.hints.push_back({0, std::string(target), *message, for_residents});
      intact = intact && message.has_value();
    } else {
      break;
    }
  }
  return received;
}

}  // namespace meshmq::node
