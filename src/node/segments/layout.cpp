#include "node/segments/layout.hpp"

#include <algorithm>
#include <utility>

#include "base/bytes.hpp"
#include "broker/journal/journal_rows.hpp"

namespace meshmq::node::segments {

using broker::RowKind;

namespace {

constexpr std::size_t number_bytes = sizeof(std::uint64_t);

std::string numbered(std::string key, std::uint64_t number) {
  ByteWriter(key).u64(number);
  return key;
}

}  // namespace

// ---------------------------------------------------------------- keys

std::string Series::key(std::uint64_t row) const {
  return numbered(prefix, row);
}

bool Series::has_messages() const {
  return static_cast<RowKind>(prefix.back()) == RowKind::message;
}

bool is_packable(StoreArea area, std::string_view key) {
  if (area != StoreArea::journal && area != StoreArea::replicas) return false;
  const std::size_t kind_at = area == StoreArea::replicas ? number_bytes : 0;
  if (key.size() != kind_at + 1 + number_bytes) return false;
  const auto kind = static_cast<RowKind>(key[kind_at]);
  return kind >= RowKind::message && kind < RowKind::position;
}

std::uint64_t number_of(std::string_view key) {
  return ByteReader(key.substr(key.size() - std::min(key.size(), number_bytes))).u64();
}

StoreQuery packable_range(StoreArea area, std::string_view replica) {
  return {area, std::string(replica) + static_cast<char>(RowKind::message),
          std::string(replica) + static_cast<char>(RowKind::position)};
}

std::string body_key(SegmentId id) {
  return numbered("s", id);
}

StoreQuery body_range() {
  return {body_area, body_key(0), body_key(UINT64_MAX)};
}

std::string header_key(StoreArea of, SegmentId id) {
  return numbered({end_of_journal.front(), static_cast<char>(of)}, id);
}

std::string mask_key(StoreArea of, SegmentId id) {
  return header_key(of, id) + '\0';
}

bool is_mask_key(std::string_view key) {
  return key.size() == 2 + number_bytes + 1;
}

StoreQuery header_range(StoreArea of) {
  return {StoreArea::journal, header_key(of, 0), header_key(of, UINT64_MAX)};
}

Result<void> scan(const ReadDisk& disk, StoreQuery range,
                  const std::function<void(const StoreChange&)>& visit) {
  for (;;) {
    const auto page = disk(range);
    if (!page) return tl::unexpected<Error>(page.error());
    for (const StoreChange& row : page->rows) visit(row);
    if (!page->more) return {};
    range.from = page->next_key();
  }
}

// ---------------------------------------------------------------- headers

std::uint8_t weight_of(std::size_t bytes) {
  return static_cast<std::uint8_t>(std::min<std::size_t>(bytes / 64 + 1, weight_max));
}

std::string encode_header(const Header& header, const std::vector<std::uint64_t>& receivers) {
  std::string bytes;
  ByteWriter w(bytes);
  w.varint(receivers.size());
  std::uint64_t previous = 0;
  for (const std::uint64_t session : receivers) w.varint(session - std::exchange(previous, session));
  w.u8(static_cast<std::uint8_t>(header.series.area));
  w.bytes16(header.series.prefix);
  w.varint(header.bytes);
  w.varint(header.lenders.size());
  for (const SegmentId lender : header.lenders) w.varint(lender);
  previous = 0;
  for (const Header::Row& row : header.rows) {
    w.varint(row.number ^ std::exchange(previous, row.number));
    w.u8(row.weight);
  }
  return bytes;
}

std::optional<Header> decode_header(std::string_view bytes) {
  ByteReader r(bytes);
  for (std::uint64_t left = r.varint(); left > 0 && r.ok(); --left) (void)r.varint();
  Header header{{static_cast<StoreArea>(r.u8()), std::string(r.bytes16())}, r.varint()};
  for (std::uint64_t left = r.varint(); left > 0 && r.ok(); --left) header.lenders.push_back(r.varint());
  for (std::uint64_t number = 0; !r.at_end();) {
    number ^= r.varint();
    header.rows.push_back({number, std::clamp<std::uint8_t>(r.u8(), 1, weight_max)});
  }
  const bool valid = r.ok() && !header.rows.empty() && header.rows.size() <= slots_max &&
                     is_packable(header.series.area, header.series.key(0));
  return valid ? std::optional(std::move(header)) : std::nullopt;
}

bool may_name(std::string_view header, const std::vector<std::uint64_t>& sessions) {
  ByteReader r(header);
  const std::uint64_t count = r.varint();
  std::uint64_t session = 0;
  for (std::uint64_t i = 0; i < count && r.ok(); ++i) {
    session += r.varint();
    if (std::ranges::binary_search(sessions, session)) return true;
  }
  return count == 0 || !r.ok();
}

// ---------------------------------------------------------------- bodies

std::string encode_body(const Header& header, const std::vector<Slot>& slots) {
  constexpr std::size_t slot_overhead = 16;
  const std::string head = encode_header(header);
  std::size_t size = head.size();
  for (const Slot& slot : slots) size += slot.own.size() + slot_overhead;
  std::string bytes;
  bytes.reserve(size);
  ByteWriter w(bytes);
  w.bytes32(head);
  for (const Slot& slot : slots) {
    w.varint(slot.own.size());
    w.bytes(slot.own);
    w.varint(slot.lender.segment);
    if (slot.lender.segment == 0) continue;
    w.u8(slot.lender.slot);
    w.varint(slot.borrowed);
  }
  return bytes;
}

std::vector<Slot> decode_body(std::string_view body) {
  std::vector<Slot> slots;
  slots.reserve(slots_max);
  ByteReader r(body);
  (void)r.bytes32();
  while (!r.at_end()) {
    Slot& slot = slots.emplace_back();
    slot.own = r.bytes(r.varint());
    slot.lender.segment = r.varint();
    if (slot.lender.segment == 0) continue;
    slot.lender.slot = r.u8();
    slot.borrowed = r.varint();
  }
  if (!r.ok()) slots.clear();
  return slots;
}

std::string_view header_in_body(std::string_view body) {
  return ByteReader(body).bytes32();
}

// ---------------------------------------------------------------- message rows

void list_receivers(std::string_view message_row, std::vector<std::uint64_t>& sessions) {
  ByteReader row(message_row);
  (void)row.u8();
  for (ByteReader r(row.bytes32()); !r.at_end();) {
    broker::JournalReceiver receiver;
    if (!read_receiver(r, receiver)) return;
    sessions.push_back(receiver.session);
  }
}

std::uint64_t first_receiver(std::string_view message_row) {
  ByteReader row(message_row);
  (void)row.u8();
  return ByteReader(row.bytes32()).varint();
}

std::string_view invariant_part(std::string_view message_row) {
  constexpr std::size_t flags_expiry_and_time = 1 + 4 + 8;
  ByteReader r(message_row);
  (void)r.u8();
  (void)r.bytes32();
  (void)r.bytes(flags_expiry_and_time);
  return r.rest();
}

}  // namespace meshmq::node::segments
