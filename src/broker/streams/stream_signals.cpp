#include "broker/streams/stream_signals.hpp"

#include "topic/filter.hpp"

namespace meshmq::broker {

namespace {

enum class StreamSignalKind : std::uint8_t { detach = 0, fetch = 1, page = 2 };

void write_stream_position(ByteWriter& w, const StreamPosition& position) {
  for (const std::uint64_t field : {position.after, position.revision, position.tip.epoch, position.tip.ts,
                                    position.start, position.checksum})
    w.u64(field);
}

StreamPosition read_stream_position(ByteReader& r) {
  return {r.u64(), r.u64(), {r.u64(), r.u64()}, r.u64(), r.u64()};
}

void write_stream_body(std::string& out, const StreamDetach&) {
  ByteWriter(out).u8(static_cast<std::uint8_t>(StreamSignalKind::detach));
}

void write_stream_body(std::string& out, const StreamFetch& fetch) {
  ByteWriter w(out);
  w.u8(static_cast<std::uint8_t>(StreamSignalKind::fetch));
  w.bytes16(fetch.filter);
  write_stream_position(w, fetch.position);
  w.varint(fetch.room.messages);
  w.varint(fetch.room.bytes);
  w.u8(fetch.until ? 1 : 0);
  if (fetch.until) w.u64(*fetch.until);
}

void write_stream_body(std::string& out, const StreamPage& page) {
  ByteWriter w(out);
  w.u8(static_cast<std::uint8_t>(StreamSignalKind::page));
  w.u8(static_cast<std::uint8_t>(page.status));
  write_stream_position(w, page.position);
  w.varint(page.records.size());
  for (const StreamMessage& record : page.records) {
    w.u64(record.ts);
    w.u32(static_cast<std::uint32_t>(record.message->encoded_size()));
    record.message->encode(out);
  }
}

bool read_stream_fetch(ByteReader& r, StreamFetch& fetch) {
  fetch = {std::string(r.bytes16()), read_stream_position(r), {r.varint(), r.varint()}};
  if (r.u8() != 0) fetch.until = r.u64();
  return topic::is_valid_filter(fetch.filter);
}

bool read_stream_page(ByteReader& r, StreamPage& page, WallMillis clock_ahead) {
  page = {static_cast<StreamPage::Status>(r.u8()), read_stream_position(r)};
  for (std::uint64_t left = r.varint(); left > 0; --left) {
    const StreamTime ts = r.u64();
    Result<mqtt::MessagePtr> record = mqtt::Message::decode(r.bytes32(), clock_ahead);
    if (!record) return false;
    page.records.push_back({ts, std::move(*record)});
  }
  return page.status <= StreamPage::Status::diverged;
}

}  // namespace

std::string encode_stream_signal(const StreamSignal& signal, std::uint16_t sender, WallMillis now) {
  std::string out;
  ByteWriter w(out);
  w.u16(signal.peer.worker);
  w.u16(sender);
  w.u64(signal.reader);
  w.varint(signal.sequence);
  w.u64(static_cast<std::uint64_t>(now));
  std::visit([&](const auto& body) { write_stream_body(out, body); }, signal.what);
  return out;
}

std::optional<StreamSignal> decode_stream_signal(const mqtt::Message& message, WallMillis now) {
  ByteReader r(message.payload());
  (void)r.u16();
  StreamSignal signal{{message.origin(), r.u16()}, std::string(message.publisher()), r.u64(), r.varint()};
  const WallMillis clock_ahead = now - r.time();
  const auto kind = static_cast<StreamSignalKind>(r.u8());
  bool is_valid = kind == StreamSignalKind::detach;
  if (kind == StreamSignalKind::fetch) is_valid = read_stream_fetch(r, signal.what.emplace<StreamFetch>());
  if (kind == StreamSignalKind::page)
    is_valid = read_stream_page(r, signal.what.emplace<StreamPage>(), clock_ahead);
  if (!is_valid || !r.ok()) return std::nullopt;
  return signal;
}

}  // namespace meshmq::broker
