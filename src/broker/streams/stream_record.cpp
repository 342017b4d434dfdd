#include "broker/streams/stream_record.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/hash.hpp"
#include "broker/contract/streams/stored_records.hpp"
#include "mqtt/properties.hpp"

namespace meshmq::broker {

namespace {

constexpr std::size_t record_header_bytes = 30;

struct RecordHeader {
  StreamStamp stamp{};
  std::uint64_t publisher_hash = 0;
  std::uint32_t expiry_s = 0;
};

std::optional<RecordHeader> header_of_record(const mqtt::Message& record) {
  ByteReader r(record.publisher());
  if (r.rest().size() < record_header_bytes || r.u16() != stream_record_marker) return std::nullopt;
  return RecordHeader{{r.u64(), r.u64()}, r.u64(), r.u32()};
}

std::string properties_with_ts(std::string_view published, StreamTime ts) {
  std::string properties;
  for (const mqtt::Property& one : mqtt::PropertyList(published)) {
    if (one.key != "ts") mqtt::append_property(properties, one);
  }
  const fmt::format_int digits(ts);
  mqtt::append_user_property(properties, "ts", {digits.data(), digits.size()});
  return properties;
}

}  // namespace

mqtt::MessagePtr make_stream_record(const mqtt::Message& message, StreamStamp stamp) {
  char header[record_header_bytes];
  char* to = put_integer<2>(header, stream_record_marker);
  to = put_integer<8>(to, stamp.epoch);
  to = put_integer<8>(to, stamp.ts);
  to = put_integer<8>(to, hash_bytes(message.publisher()));
  put_integer<4>(to, message.expiry_s());
  return mqtt::Message::make({.topic = message.topic(),
                              .payload = message.payload(),
                              .properties = message.properties(),
                              .publisher = {header, sizeof(header)},
                              .qos = message.qos(),
                              .created_at = message.created_at(),
                              .id = message.id(),
                              .occasional = message.occasional()});
}

std::optional<StreamStamp> stamp_of_record(const mqtt::Message& message) {
  const auto header = header_of_record(message);
  return header ? std::optional(header->stamp) : std::nullopt;
}

bool is_record_from(const mqtt::Message& record, std::string_view client_id) {
  const auto header = header_of_record(record);
  return header && header->publisher_hash == hash_bytes(client_id);
}

mqtt::MessagePtr replay_record(const StreamMessage& stored, const NodeTime& time, WallMillis now) {
  const auto header = header_of_record(*stored.message);
  if (!header) return {};
  mqtt::MessageParts parts = stored.message->parts();
  if (header->expiry_s != mqtt::Message::no_expiry) {
    // [MQTT-3.3.2-5], [MQTT-3.3.2-6]
    const WallMillis waited_s =
        std::max<WallMillis>(time.now_for(parts.created_at, now) - parts.created_at, 0) / 1000;
    if (waited_s >= header->expiry_s) return {};
    parts.expiry_s = header->expiry_s - static_cast<std::uint32_t>(waited_s);
  }
  const std::string properties = properties_with_ts(parts.properties, stored.ts);
  parts.properties = properties;
  parts.publisher = {};
  // The age of history must not make its reader a slow subscriber.
  parts.created_at = now;
  return mqtt::Message::make(parts);
}

}  // namespace meshmq::broker
