#include "broker/queues/queue_lane.hpp"

#include <fmt/format.h>

#include "base/bytes.hpp"
#include "broker/channel/world.hpp"
#include "broker/contract/lane_name.hpp"

namespace meshmq::broker {

namespace {

/// Packet identifiers number the loaded messages.
constexpr std::uint16_t loaded_messages_max = 60'000;

/// Undoes addressed_to_lane().
LoadedMessage as_published(const mqtt::MessagePtr& stored, mqtt::PacketId slot) {
  if (!is_queue_lane(stored->topic())) return {stored, slot};
  mqtt::MessageParts parts = stored->parts();
  ByteReader r(stored->payload());
  const std::string_view reason = r.bytes16();
  parts.topic = r.bytes16();
  parts.payload = r.rest();
  return {mqtt::Message::make(parts), slot, std::string(reason)};
}

std::string queued_message_id(const mqtt::Message& stored) {
  return fmt::format("{:016X}", stored.id());
}

PeekedMessage show_queued_message(const mqtt::MessagePtr& stored) {
  constexpr std::size_t payload_bytes_max = 16 * 1024;
  const LoadedMessage published = as_published(stored, 0);
  mqtt::MessageParts parts = published.message->parts();
  parts.payload = parts.payload.substr(0, payload_bytes_max);
  return {mqtt::Message::make(parts), published.message->payload().size(), published.dead_reason};
}

}  // namespace

Backlog backlog_of_queue(const DeclaredQueue& queue) {
  Backlog backlog{queue.lane, false, queued_message_id, show_queued_message};
  if (!queue.holds_dead_letters) return backlog;
  backlog.requeued = [lane = queue.partner_lane](const mqtt::MessagePtr& letter, std::uint64_t id, Now now) {
    return addressed_to_lane(lane, *as_published(letter, 0).message, {}, id, now);
  };
  return backlog;
}

Backlog backlog_of_client(const std::string& client_id) {
  return {client_id, true, queued_message_id, show_queued_message};
}

mqtt::MessagePtr addressed_to_lane(std::string_view lane, const mqtt::Message& message,
                                   std::string_view dead_reason, std::uint64_t id, Now now) {
  std::string payload;
  ByteWriter w(payload);
  w.bytes16(dead_reason);
  w.bytes16(message.topic());
  w.bytes(message.payload());
  return mqtt::Message::make({.topic = lane,
                              .payload = payload,
                              .properties = message.properties(),
                              .publisher = message.publisher(),
                              .qos = mqtt::QoS::at_least_once,
                              .created_at = now.wall,
                              .id = id});
}

std::vector<LoadedMessage> QueueLane::loaded() const {
  std::vector<LoadedMessage> all;
  for (const InflightEntry* entry : session_.inflight.in_order()) {
    if (entry->outgoing.message) all.push_back(as_published(entry->outgoing.message, entry->packet_id));
  }
  return all;
}

/// A queue that is being copied or merged must stay as it is.
bool QueueLane::is_readable() const {
  const JournalState* state = session_.journal.get();
  return session_.has_waiting() && (state == nullptr || (!state->stream && !state->pinned));
}

std::optional<LoadedMessage> QueueLane::load(Now now) {
  if (!is_readable() || session_.inflight.size() >= loaded_messages_max) return std::nullopt;
  if (session_.has_paged()) world_.journal.read_ahead(session_);
  if (session_.queue->peek() == nullptr) return std::nullopt;
  session_.inflight.set_window(loaded_messages_max);
  Outgoing next = session_.queue->pop();
  next.qos = mqtt::QoS::at_least_once;
  InflightEntry& entry = session_.inflight.add(std::move(next), now.mono);
  world_.journal.send(session_, entry);
  return as_published(entry.outgoing.message, entry.packet_id);
}

void QueueLane::erase(const LoadedMessage& loaded) {
  InflightEntry* entry = session_.inflight.find(loaded.slot);
  // A merge removes what the other instance of the lane has delivered.
  if (entry == nullptr || entry->outgoing.message->id() != loaded.message->id()) return;
  world_.journal.acknowledge(session_, entry->outgoing);
  session_.inflight.remove(*entry);
}

std::size_t QueueLane::size() const {
  return session_.queue ? session_.queue->size() : 0;
}

std::size_t QueueLane::bytes() const {
  return session_.queue ? session_.queue->bytes() : 0;
}

bool QueueLane::has_qos0() const {
  return session_.queue && session_.queue->has_qos0();
}

bool QueueLane::evict() {
  if (!is_readable()) return false;
  world_.journal.discard(session_, session_.queue->evict(), true);
  return true;
}

std::uint64_t QueueLane::take_dropped() {
  return std::exchange(session_.dropped_count, 0);
}

}  // namespace meshmq::broker
