#include "broker/session/session_attributes.hpp"

#include <cstdint>

#include "base/bytes.hpp"
#include "broker/contract/messages/publisher_attributes.hpp"
#include "broker/contract/queues/lane_name.hpp"
#include "broker/session/session.hpp"

namespace meshmq::broker {

namespace {

constexpr unsigned attribute_store_qos0 = 1;
constexpr unsigned attribute_durable = 2;
constexpr unsigned attribute_ids_uncertain = 4;
constexpr unsigned attribute_interrupted = 64;
constexpr unsigned attribute_length_set = 128;

enum class AttributeTag : std::uint8_t {
  identity = 1,
  new_subscriptions = 2,
  move = 3,
  connection = 4,
  outbox_ranges = 5,
  client_attributes = 9,
  access = 10,
  suspended = 11,
  stream = 14,
  predecessors = 15
};

template <class Write>
void write_attribute(ByteWriter& w, AttributeTag tag, const Write& write) {
  std::string value;
  ByteWriter field(value);
  write(field);
  w.u8(static_cast<std::uint8_t>(tag));
  w.varint(value.size());
  w.bytes(value);
}

void write_access_attributes(ByteWriter& out, const Session& session) {
  write_attribute(out, AttributeTag::access, [&](ByteWriter& w) { w.u8(session.access.stored()); });
  if (session.suspended_count() == 0) return;
  write_attribute(out, AttributeTag::suspended, [&](ByteWriter& w) {
    w.u64(static_cast<std::uint64_t>(session.suspension()->since));
    for (const auto& [filter, options] : session.suspension()->filters) {
      w.bytes16(filter);
      w.u32(options);
    }
  });
}

void write_tagged_attributes(ByteWriter& out, const Session& session, const MoveAttributes* move) {
  write_attribute(out, AttributeTag::identity, [&](ByteWriter& w) {
    w.u64(session.id);
    w.u8(static_cast<std::uint8_t>(session.kind));
    if (session.branch != 0) w.u16(session.branch);
  });
  write_attribute(out, AttributeTag::connection, [&](ByteWriter& w) {
    w.bytes32(session.mountpoint());
    w.bytes16(session.peername);
    w.u16(session.keepalive_s);
    w.u64(static_cast<std::uint64_t>(session.connected_at));
    w.u16(session.connections);
  });
  if (!session.client_attributes().empty())
    write_attribute(out, AttributeTag::client_attributes,
                    [&](ByteWriter& w) { w.bytes(encode_client_attributes(session.client_attributes())); });
  if (session.arrival && !session.arrival->new_subscriptions.empty())
    write_attribute(out, AttributeTag::new_subscriptions,
                    [&](ByteWriter& w) { session.arrival->new_subscriptions.write(w); });
  if (session.arrival && !session.arrival->offered.empty())
    write_attribute(out, AttributeTag::outbox_ranges,
                    [&](ByteWriter& w) { session.arrival->offered.write(w); });
  if (session.arrival && !session.arrival->predecessors.empty())
    write_attribute(out, AttributeTag::predecessors,
                    [&](ByteWriter& w) { session.arrival->predecessors.write(w); });
  if (session.has_access_state()) write_access_attributes(out, session);
  if (const StreamState* stream = session.stream_state())
    write_attribute(out, AttributeTag::stream, [&](ByteWriter& w) { stream->write(w); });
  if (move == nullptr) return;
  write_attribute(out, AttributeTag::move, [&](ByteWriter& w) {
    w.u64(static_cast<std::uint64_t>(move->exported_at));
    w.bytes32(move->watermarks);
    w.u8(move->created_after ? 1 : 0);
    if (move->created_after) move->created_after->write(w);
  });
}

bool read_attribute(AttributeTag tag, std::string_view value, SessionAttributes& attributes) {
  ByteReader r(value);
  switch (tag) {
    case AttributeTag::identity:
      attributes.id = r.u64();
      attributes.kind = static_cast<SessionKind>(r.u8());
      if (!r.at_end()) attributes.branch = r.u16();
      break;
    case AttributeTag::connection:
      attributes.connection = {std::string(r.bytes32()), std::string(r.bytes16()), r.u16(), r.time()};
      if (!r.at_end()) attributes.connection.number = r.u16();
      break;
    case AttributeTag::client_attributes:
      attributes.client_attributes = decode_client_attributes(value);
      break;
    case AttributeTag::new_subscriptions:
      attributes.new_subscriptions.read(r);
      break;
    case AttributeTag::outbox_ranges:
      attributes.offered.read(r);
      break;
    case AttributeTag::predecessors:
      attributes.predecessors.read(r);
      break;
    case AttributeTag::access:
      attributes.access_flags = r.u8();
      break;
    case AttributeTag::suspended:
      attributes.suspended_since = r.time();
      while (r.ok() && !r.at_end()) {
        const std::string_view filter = r.bytes16();
        attributes.suspended.emplace(filter, r.u32());
      }
      break;
    case AttributeTag::stream:
      attributes.stream.emplace().read(r);
      break;
    case AttributeTag::move:
      attributes.move = MoveAttributes{r.time(), std::string(r.bytes32())};
      if (r.u8() != 0) attributes.move->created_after = MessageCut::read(r);
      break;
  }
  return r.ok();
}

}  // namespace

std::string encode_attributes(const Session& session, const MoveAttributes* move) {
  const SavedZone zone = SavedZone::of(*session.zone);
  const bool ids_uncertain = session.journal && session.journal->qos2_ids;
  std::string bytes;
  ByteWriter w(bytes);
  w.bytes16(zone.name);
  w.varint(zone.queue_messages_max);
  w.varint(zone.queue_bytes_max);
  w.u8(static_cast<std::uint8_t>((zone.queue_store_qos0 ? attribute_store_qos0 : 0U) |
                                 (zone.queue_messages_max_set ? attribute_length_set : 0U) |
                                 (session.online || session.interrupted ? attribute_interrupted : 0U) |
                                 (zone.durable_sessions ? attribute_durable : 0U) |
                                 (ids_uncertain ? attribute_ids_uncertain : 0U)));
  w.varint(0);  // version 0.2 lists the times of subscriptions here
  write_tagged_attributes(w, session, move);
  return bytes;
}

SessionAttributes decode_attributes(std::string_view bytes) {
  ByteReader r(bytes);
  SessionAttributes attributes;
  attributes.zone.name = r.bytes16();
  attributes.zone.queue_messages_max = r.varint();
  attributes.zone.queue_bytes_max = r.varint();
  const unsigned flags = r.u8();
  attributes.interrupted = (flags & attribute_interrupted) != 0;
  attributes.zone.queue_messages_max_set = (flags & attribute_length_set) != 0;
  attributes.zone.queue_store_qos0 = (flags & attribute_store_qos0) != 0;
  attributes.zone.durable_sessions = (flags & attribute_durable) != 0;
  attributes.packet_ids_uncertain = (flags & attribute_ids_uncertain) != 0;
  if (!r.at_end()) (void)r.bytes(r.varint() * 2 * sizeof(std::uint64_t));
  while (r.ok() && !r.at_end()) {
    const auto tag = static_cast<AttributeTag>(r.u8());
    if (!read_attribute(tag, r.bytes(r.varint()), attributes)) return {};
  }
  return r.ok() ? attributes : SessionAttributes();
}

void apply_attributes(const SessionAttributes& attributes, Session& session) {
  session.id = attributes.id;
  session.branch = attributes.branch;
  // Older versions store no kind.
  session.kind =
      attributes.kind.value_or(is_lane(session.client_id) ? SessionKind::lane : SessionKind::client);
  const SavedConnection& connection = attributes.connection;
  session.peername = connection.peername;
  session.keepalive_s = connection.keepalive_s;
  session.connected_at = connection.connected_at;
  session.connections = connection.number;
  session.set_client_attributes(attributes.client_attributes);
  session.access.restore(attributes.access_flags);
  if (!attributes.suspended.empty())
    session.ensure_suspension() = {attributes.suspended, attributes.suspended_since};
  if (attributes.stream) session.ensure_stream_state() = *attributes.stream;
  if (!connection.mountpoint.empty()) session.ensure_extras().view.mountpoint = connection.mountpoint;
}

}  // namespace meshmq::broker
