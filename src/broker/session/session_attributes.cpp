#include "broker/session/session_attributes.hpp"

#include <cstdint>

#include "base/bytes.hpp"
#include "broker/session/session.hpp"

namespace meshmq::broker {

namespace {

constexpr unsigned attribute_store_qos0 = 1;
constexpr unsigned attribute_durable = 2;
constexpr unsigned attribute_ids_uncertain = 4;
constexpr unsigned attribute_interrupted = 64;
constexpr unsigned attribute_length_set = 128;

}  // namespace

std::string encode_attributes(const Session& session) {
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
  if (session.arrival && !session.arrival->new_subscriptions.empty())
    session.arrival->new_subscriptions.write(w, session.created_at);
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
  if (!r.at_end()) attributes.new_subscriptions.read(r);
  return r.ok() ? attributes : SessionAttributes();
}

}  // namespace meshmq::broker
