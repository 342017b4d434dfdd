// Queue limits, eviction and expiry, and the accounting of dropped messages.

#include <memory>
#include <utility>
#include <vector>

#include "broker/delivery/delivery.hpp"

namespace meshmq::broker {

namespace {

constexpr Duration sweep_interval_min = std::chrono::seconds(1);

TimePoint next_sweep(const MessageQueue& queue, Now now) {
  // A sweep walks all resident messages, so a long queue in memory is swept less often.
  constexpr std::size_t messages_per_ms = 100;
  constexpr Duration longest = std::chrono::hours(1);
  const Duration pause = sweep_interval_min + Duration(queue.resident_size() / messages_per_ms);
  return now.mono + std::max(pause, std::min(longest, Duration(queue.earliest_expiry() - now.wall)));
}

/// A queue that is being copied to another node has none.
Surplus surplus_of(const Session& session) {
  if (!session.queue || session.online || !Delivery::keeps_surplus(session)) return {};
  const std::size_t messages = session.queue->size_beyond(session.zone->queue_messages_max);
  if (messages == 0 || session.journal->pinned || session.journal->stream) return {};
  const std::uint64_t bytes = session.queue->bytes() / session.queue->size() * messages;
  return {1, messages, bytes, bytes};
}

}  // namespace

// ---------------------------------------------------------------- admission

bool Delivery::queue_has_room(const Session& session, std::string_view topic) const {
  if (!session.queue) return true;
  const Config& zone = *session.zone;
  const std::size_t limit = zone.queue_messages_max;
  return (limit == 0 || session.queue->size(zone.queue_priorities.of(topic)) < limit) &&
         session.queue->bytes() < queue_bytes_max(session);
}

bool Delivery::queues_qos0(const Session& session, std::size_t bytes) const {
  if (store_full_ && session.journal && (!session.online || !qos0_waits(session))) return false;
  if (!session.zone->queue_store_qos0 && !qos0_waits(session)) return false;
  if (!session.online) return true;
  // Nothing slows the publishers of QoS 0, so this bound holds even where the zone lifts its limits.
  const std::size_t resident = session.queue ? session.queue->resident_bytes() : 0;
  const std::size_t all = session.queue ? session.queue->bytes() : 0;
  return resident + bytes <= session.zone->queue_bytes_max && all + bytes <= queue_bytes_max(session);
}

bool Delivery::has_place(const Session& session, std::string_view topic, mqtt::QoS qos, bool at_once) const {
  if (qos != mqtt::QoS::at_most_once)
    return window_open(session) || (!at_once && queue_has_room(session, topic));
  if (has_room(session) && !qos0_waits(session)) return true;
  // A member whose connection is full is passed over in favour of another.
  if (session.online && !qos0_waits(session)) return false;
  return queues_qos0(session, 0) && queue_has_room(session, topic);
}

void Delivery::enqueue(Session& session, Outgoing outgoing, Now now) {
  if (session.extras && is_filtered_out(session, *outgoing.message)) return;
  if (!session.queue) session.queue = std::make_unique<MessageQueue>();
  ++session.enqueued_count;
  if (observation_.watching()) observation_.queued(session, *outgoing.message);
  if (!session.online) return enqueue_offline(session, std::move(outgoing), now);
  const mqtt::Message& message = *outgoing.message;
  const std::uint16_t priority = session.zone->queue_priorities.of(message.topic());
  journal_.enqueue(session, std::move(outgoing), priority);
  if (session.queue->bytes() > queue_bytes_max(session)) [[unlikely]]
    slow_producers(session, message, now);
}

void Delivery::enqueue_offline(Session& session, Outgoing&& outgoing, Now now) {
  MessageQueue& queue = *session.queue;
  const Config& zone = *session.zone;
  const std::uint16_t priority = zone.queue_priorities.of(outgoing.message->topic());
  const std::size_t bytes = MessageQueue::bytes_of(*outgoing.message);
  const mqtt::QoS qos = outgoing.qos;
  const WallMillis earliest_expiry = queue.earliest_expiry();
  if (QueueStream* stream = session.journal ? session.journal->stream.get() : nullptr) {
    stream->growth = {stream->growth.messages + 1, stream->growth.bytes + bytes};
    // Otherwise publishers that outrun the link would make each page larger than the last.
    if (stream->page_size.reached_by(stream->growth.messages, stream->growth.bytes))
      overload_.feeds(*outgoing.message, now);
  }
  if (session.kind == SessionKind::lane) {
    if (session.journal && is_stream_lane(session.client_id))
      return stream_appender_->append(session, std::move(outgoing), now);
    sessions_.note_fed(session);
  }
  journal_.enqueue(session, std::move(outgoing), priority);
  const bool spared = requeuing_ || (session.interrupted && now.mono < session.detached_at + reconnect_grace);
  if (zone.queue_messages_max != 0 && queue.size(priority) > zone.queue_messages_max)
    enforce_length(session, priority, spared, now);
  // A queue that cannot page to disk must stay bounded.
  if (queue.bytes() > queue_bytes_max(session))
    evict_bytes(session, bytes, spared && session.journal ? mqtt::QoS::at_most_once : qos, now);
  if (queue.earliest_expiry() == earliest_expiry) return;
  const TimePoint due = next_sweep(queue, now);
  queue.set_sweep_at(earliest_expiry == never_expires ? due : std::min(due, queue.sweep_at()));
  sessions_.schedule(session);
}

// ---------------------------------------------------------------- limits

void Delivery::enforce_length(Session& session, std::uint16_t priority, bool spared, Now now) {
  // An arriving session gets its journal only after an older one has been merged into it.
  const bool becomes_durable = session.moving == Moving::arriving && session.expiry_s != 0 &&
                               session.zone->durable_sessions && journal_.begun();
  const bool is_surplus = keeps_surplus(session) || (becomes_durable && session.zone->keeps_surplus());
  if (session.queue->has_qos0(priority) || !(spared || is_surplus))
    return drop_evicted(session, session.queue->evict(priority), Discard::queue_full, now);
  if (is_surplus) ++surplus_growth_;
}

void Delivery::SurplusSurvey::add(const Session& session) {
  constexpr std::size_t longest_max = 4096;
  const Surplus surplus = surplus_of(session);
  if (surplus.bytes <= bytes_max) return others.add(surplus);
  longest[{surplus.bytes, session.client_id.str()}] = surplus;
  if (longest.size() > longest_max) others.add(longest.extract(std::prev(longest.end())).mapped());
}

Surplus Delivery::trim_surplus(const SurplusSurvey& survey, Shortage shortage, Now now) {
  constexpr std::size_t pages_per_call = 4;
  Surplus remaining = survey.others;
  const Discard why = shortage == Shortage::store  ? Discard::store
                      : shortage == Shortage::disk ? Discard::disk
                                                   : Discard::memory;
  std::size_t left = pages_per_call * config_.paging.bulk.messages;
  for (const auto& [key, surveyed] : survey.longest) {
    Session* found = sessions_.find(key.second);
    if (found == nullptr || surplus_of(*found).queues == 0) continue;
    Session& session = *found;
    if (left != 0) journal_.change_window(session, Urgency::urgent);
    for (; left != 0 && surplus_of(session).bytes > survey.bytes_max; --left)
      drop_evicted(session, session.queue->evict_beyond(session.zone->queue_messages_max), why, now);
    remaining.add(surplus_of(session));
  }
  return remaining;
}

/// Evicts at most twice the new message's size, so that a queue which grew while its client was connected
/// shrinks gradually. A QoS 0 message never evicts an acknowledged one.
void Delivery::evict_bytes(Session& session, std::size_t new_bytes, mqtt::QoS new_qos, Now now) {
  MessageQueue& queue = *session.queue;
  const std::size_t twice = std::min(queue.bytes(), 2 * new_bytes);
  const std::size_t enough = std::max(queue_bytes_max(session), queue.bytes() - twice);
  const Discard why = is_memory_limited(session) ? Discard::memory : Discard::queue_bytes;
  while (queue.bytes() > enough && queue.size() > 1 &&
         (new_qos != mqtt::QoS::at_most_once || queue.has_qos0()))
    drop_evicted(session, queue.evict(), why, now);
}

void Delivery::slow_producers(Session& session, const mqtt::Message& newest, Now now) {
  const Config& zone = *session.zone;
  MessageQueue& queue = *session.queue;
  // QoS 0 gives way before any publisher has to wait. The caller of deliver() keeps `newest` alive.
  const Discard why = is_memory_limited(session) ? Discard::memory : Discard::queue_bytes;
  while (queue.bytes() > queue_bytes_max(session) && queue.has_qos0())
    drop_evicted(session, queue.evict(), why, now);
  if (queue.bytes() <= queue_bytes_max(session)) return;
  const TimePoint since = queue.falls_behind(now.mono);
  // Leaves room for what is in transit when the publishers are paused.
  const std::size_t limit = zone.queue_messages_max == 0 ? SIZE_MAX : 2 * zone.queue_bytes_max;
  const bool waited = !queue.given_up() && now.mono - since >= zone.slow_client_wait;
  if (waited || queue.bytes() > limit) return overload_.gives_up(session.conn);
  if (!queue.given_up()) overload_.feeds(newest, now);
}

void Delivery::sweep(Session& session, Now now) {
  if (!session.queue || session.queue->earliest_expiry() == never_expires) return;
  MessageQueue& queue = *session.queue;
  const std::size_t paged_max = config_.paging.bulk.messages;
  const std::vector<Removed> expired = queue.take_expired(now.wall, paged_max);
  for (const Removed& removed : expired) {
    journal_.discard(session, removed, true);
    count_drop(session, removed.entry.topic, removed.message.get(), Discard::expired);
  }
  // What is left of a large number continues with the next tick.
  queue.set_sweep_at(queue.earliest_expiry() <= now.wall ? now.mono + Duration(1) : next_sweep(queue, now));
}

// ---------------------------------------------------------------- accounting

void Delivery::drop_evicted(Session& session, const Removed& removed, Discard why, Now now) {
  const bool expired = removed.entry.expires_at <= now.wall;
  const bool acknowledged = !expired && removed.entry.qos != mqtt::QoS::at_most_once;
  journal_.discard(session, removed, !acknowledged);
  count_drop(session, removed.entry.topic, removed.message.get(), expired ? Discard::expired : why);
  if (acknowledged) count_evicted(session, 1, limit_of(why));
}

std::string_view Delivery::limit_of(Discard why) {
  if (why == Discard::memory) return "node.memory_mark";
  if (why == Discard::store) return "node.session_store_max";
  if (why == Discard::disk) return "free space in node.data_dir";
  return why == Discard::queue_bytes ? "zone.*.max_mqueue_bytes" : "zone.*.max_mqueue_len";
}

void Delivery::count_evicted(const Session& session, std::uint64_t count, std::string_view key) {
  metrics_.messages_evicted_acknowledged += count;
  if (evictions_.count == 0) evictions_ = {0, session.client_id.str(), key};
  evictions_.count += count;
}

void Delivery::count_drop(Session& session, std::string_view topic, const mqtt::Message* message,
                          Discard why) {
  ++session.dropped_count;
  count_discard(metrics_, why);
  observation_.dropped(session, topic, why);
  if (!observation_.watching()) return;
  observation_.lost(session, topic, explanation(why));
  if (message != nullptr)
    observation_.raise(mqtt::EventKind::delivery_dropped, session, *message, message->qos(), name_of(why));
}

std::string_view Delivery::name_of(Discard why) {
  if (why == Discard::too_large) return "too_large";
  if (why == Discard::qos0 || why == Discard::slow_client) return "qos0_msg";
  if (why == Discard::expired) return "expired";
  return why == Discard::not_authorized ? "not_authorized" : "queue_full";
}

}  // namespace meshmq::broker
