#include "broker/delivery/delivery.hpp"

#include <memory>
#include <utility>
#include <vector>

#include "mqtt/encoder.hpp"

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

using mqtt::QoS;

bool Delivery::intercept(Session& session, const Outgoing& outgoing, Now now) {
  return (session.moving != Moving::none && diversion_->divert(session, outgoing, now)) ||
         journal_.is_repetition(session, outgoing);
}

bool Delivery::deliver_accepted(Session& session, const mqtt::MessagePtr& message, Grant grant,
                                const SubscriptionIds& ids, PublishFrames& frames, Now now) {
  if (grant.qos == QoS::at_most_once) return deliver_qos0(session, message, grant, ids, frames, now);
  outdate_retained(session, message->topic());
  if (!window_open(session) || (session.extras && follows_withheld(session, *message))) {
    enqueue(session, grant.copy_of(message, ids), now);
    return true;
  }
  if (session.extras && is_filtered_out(session, *message)) return false;
  const PublishForm form{session.version, grant.qos, grant.retain};
  PublishFrames::Slot& slot =
      session.extras ? seen_slot(session, *message, form, ids, frames) : frames.get(form, ids);
  if (slot.size > session.packet_bytes_max) {
    drop(session, *message, Discard::too_large);
    return false;
  }
  send(session, slot.frame, put_in_flight(session, grant.copy_of(message, ids), now));
  ++slot.sent;
  if (frames.observed()) [[unlikely]]
    observation_.sent(session, *message, grant.qos, frames.now());
  return true;
}

[[gnu::always_inline]] inline bool Delivery::deliver_qos0(Session& session, const mqtt::MessagePtr& message,
                                                          Grant grant, const SubscriptionIds& ids,
                                                          PublishFrames& frames, Now now) {
  if (!has_room(session) || qos0_waits(session)) {
    if (queues_qos0(session, MessageQueue::bytes_of(*message))) {
      outdate_retained(session, message->topic());
      enqueue(session, grant.copy_of(message, ids), now);
      return true;
    }
    if (keep_last_value(session, grant.copy_of(message, ids))) return true;
    drop(session, *message, session.online ? Discard::slow_client : Discard::qos0);
    return false;
  }
  outdate_retained(session, message->topic());
  if (session.extras && is_filtered_out(session, *message)) return false;
  const PublishForm form{session.version, grant.qos, grant.retain};
  PublishFrames::Slot& slot =
      session.extras ? seen_slot(session, *message, form, ids, frames) : frames.get(form, ids);
  // [MQTT-3.1.2-25]
  if (slot.size > session.packet_bytes_max) {
    drop(session, *message, Discard::too_large);
    return false;
  }
  send(session, slot.frame, 0);
  ++slot.sent;
  if (frames.observed()) [[unlikely]]
    observation_.sent(session, *message, grant.qos, frames.now());
  return true;
}

void Delivery::deliver_late(Session& session, Outgoing outgoing, Now now) {
  if (running_.refute(*outgoing.message)) return count_discard(metrics_, Discard::refuted_will);
  // It may have been accepted for a subscription that is suspended by now.
  if (session.online && session.suspension() != nullptr) sessions_.request_check(session);
  const bool qos0 = outgoing.qos == QoS::at_most_once;
  const bool at_once = qos0 ? has_room(session) && !qos0_waits(session) : window_open(session);
  outdate_retained(session, outgoing.message->topic(), outgoing.message->created_at());
  if (at_once) return send_fresh(session, std::move(outgoing), now);
  if (qos0 && !queues_qos0(session, MessageQueue::bytes_of(*outgoing.message)))
    return drop(session, *outgoing.message, session.online ? Discard::slow_client : Discard::qos0);
  enqueue(session, outgoing, now);
}

void Delivery::deliver_retained(Session& session, Outgoing outgoing, Now now) {
  if (!session.retained_backlog && !session.has_waiting() && can_send(session, outgoing.qos)) {
    send_fresh(session, std::move(outgoing), now);
    return;
  }
  if (!session.retained_backlog) session.retained_backlog = std::make_unique<RetainedBacklog>();
  session.retained_backlog->push_back(std::move(outgoing));
}

bool Delivery::keep_last_value(Session& session, Outgoing outgoing) {
  if (!outgoing.message->retain() || outgoing.group) return false;
  const std::size_t limit = session.zone->queue_messages_max * retained_backlog_factor;
  if (!session.retained_backlog) {
    if (!session.online) return false;
    session.retained_backlog = std::make_unique<RetainedBacklog>();
  }
  session.retained_backlog->outdate(outgoing.message->topic());
  if (limit != 0 && session.retained_backlog->prepared() >= limit) session.retained_backlog->compact();
  if (limit != 0 && session.retained_backlog->prepared() >= limit) return false;
  session.retained_backlog->push_back(std::move(outgoing));
  return true;
}

bool Delivery::takes_retained(Session& session, std::size_t count) {
  const std::size_t limit = session.zone->queue_messages_max * retained_backlog_factor;
  const bool takes = limit == 0 || !session.retained_backlog || session.retained_backlog->size() < limit;
  if (takes) return true;
  session.dropped_count += count;
  count_discard(metrics_, Discard::retained_backlog, count);
  observation_.dropped(session, {}, Discard::retained_backlog, count);
  return false;
}

void Delivery::pump(Session& session, Now now) {
  if (session.inflight.pending_resends() != 0) pump_resends(session, now);
  if (session.inflight.pending_resends() != 0) return;
  if (session.queue) pump_queue(session, now);
  if (session.retained_backlog && !session.has_waiting()) pump_retained(session, now);
}

void Delivery::resume(Session& session, Now now) {
  session.inflight.mark_all_for_resend();
  // PUBRELs do not count against the client's Receive Maximum; they are sent at once, in order.
  for (InflightEntry* entry : session.inflight.in_order()) {
    // A session that has moved may bring a QoS 2 state that no disk has.
    if (entry->state != InflightState::awaiting_puback && session.arrival)
      journal_.change_window(session, Urgency::awaited);
    if (entry->state != InflightState::awaiting_pubcomp) continue;
    session.inflight.mark_resent(*entry, now.mono);
    send_pubrel(session, entry->packet_id);
  }
  pump(session, now);
}

void Delivery::release(Session& session, mqtt::PacketId packet_id, Now now) {
  if (!session.inflight.restore(packet_id, InflightState::awaiting_pubcomp, {}, now.mono)) return;
  journal_.change_window(session, session.online ? Urgency::awaited : Urgency::urgent);
  if (!session.online) return;
  session.inflight.mark_resent(*session.inflight.find(packet_id), now.mono);
  send_pubrel(session, packet_id);
}

void Delivery::retry(Session& session, TimePoint sent_before, Now now) {
  for (InflightEntry* entry : session.inflight.in_order()) {
    if (!has_room(session)) return;
    if (entry->awaits_resend || entry->sent_at > sent_before) continue;
    entry->sent_at = now.mono;
    if (entry->state == InflightState::awaiting_pubcomp) {
      send_pubrel(session, entry->packet_id);
    } else {
      // It was sent before, and a client's maximum packet size holds for the whole connection.
      (void)send_again(session, *entry, now);
    }
  }
}

PublishFrames::Slot& Delivery::seen_slot(Session& session, const mqtt::Message& message, PublishForm form,
                                         const SubscriptionIds& ids, PublishFrames& frames) {
  const TopicForm topic = seen(session.extras->view, message);
  PublishFrames::Slot& slot = frames.get_special(form, ids, topic);
  if (slot.size > session.packet_bytes_max) unsee(session.extras->view, topic);
  return slot;
}

bool Delivery::is_filtered_out(Session& session, const mqtt::Message& message) {
  if (!session.extras->view.filters_out(session, message.topic())) return false;
  drop(session, message, Discard::not_authorized);
  return true;
}

[[gnu::noinline]] bool Delivery::follows_withheld(Session& session, const mqtt::Message& message) {
  const Suspension* suspension = session.suspension();
  if (suspension == nullptr || !suspension->filtered_topics.contains(message.topic()) ||
      session.extras->view.filters_out(session, message.topic()))
    return false;
  sessions_.request_check(session);
  return true;
}

bool Delivery::withholds_filtered(const Session& session) const {
  return config_.enforces_revocation && session.extras->view.filter &&
         session.extras->view.filter->is_reversible();
}

[[gnu::noinline]] bool Delivery::awaits_check(Session& session, const mqtt::Message& message, Now now) {
  if (!withholds_filtered(session) || !session.extras->view.filters_out(session, message.topic()))
    return follows_withheld(session, message);
  if (session.suspension() == nullptr) session.ensure_suspension().since = now.wall;
  session.suspension()->filtered_topics.emplace(message.topic());
  sessions_.request_check(session);
  return true;
}

TopicForm Delivery::seen(TopicView& view, const mqtt::Message& message) {
  TopicForm topic{.hidden = view.hidden(message.topic())};
  if (!view.aliases || message.payload().size() > aliased_payload_bytes_max) return topic;
  const OutgoingAliases::Use use = view.aliases->use(message.topic().substr(topic.hidden));
  topic.alias = use.alias;
  topic.alias_known = use.known;
  return topic;
}

void Delivery::unsee(TopicView& view, TopicForm topic) {
  if (topic.alias != 0 && !topic.alias_known) view.aliases->forget(topic.alias);
}

[[gnu::always_inline]] inline void Delivery::send(Session& session, const FramePtr& frame,
                                                  mqtt::PacketId packet_id) {
  ++session.traffic.publishes_sent;
  if (session.defers_packets()) [[unlikely]]
    return defer(session, frame, packet_id);
  if (output_.send(session.conn, frame, packet_id) > config_.output_bytes_max) session.congested = true;
}

void Delivery::defer(Session& session, const FramePtr& frame, mqtt::PacketId packet_id) {
  SessionJournal::defer(session, frame, packet_id);
  if (session.journal->deferred_bytes > config_.output_bytes_max) session.congested = true;
}

void Delivery::send_deferred(Session& session, Now now) {
  JournalState& state = *session.journal;
  while (!state.deferred.empty() && state.deferred.front().batch <= journal_.written()) {
    const DeferredPacket packet = state.deferred.pop_front();
    state.deferred_bytes -= packet.frame->size();
    const std::size_t waiting = output_.send(session.conn, packet.frame, packet.packet_id);
    session.congested = std::max(waiting, state.deferred_bytes) > config_.output_bytes_max;
  }
  if (session.access.is_paused()) session.congested = true;
  if (state.deferred.empty()) state.deferred.reset();
  pump(session, now);
}

void Delivery::send_fresh(Session& session, Outgoing outgoing, Now now) {
  if (has_expired(*outgoing.message, now)) {
    drop(session, outgoing, Discard::expired);
    return;
  }
  if (session.extras && is_filtered_out(session, *outgoing.message)) return journal_.drop(session, outgoing);
  const QoS qos = outgoing.qos;
  const PublishForm form{session.version, qos, outgoing.retain};
  const TopicForm topic = session.extras ? seen(session.extras->view, *outgoing.message) : TopicForm{};
  const FramePtr frame = encode_publish(*outgoing.message, form, outgoing.subscription_ids,
                                        expiry_clock(*outgoing.message, now), topic);
  if (!frame || frame->size() > session.packet_bytes_max) {
    if (session.extras) unsee(session.extras->view, topic);
    return drop(session, outgoing, Discard::too_large);
  }
  note_sent(session, *outgoing.message, qos, now);
  mqtt::PacketId packet_id = 0;
  if (qos == QoS::at_most_once) {
    journal_.acknowledge(session, outgoing);
  } else {
    packet_id = put_in_flight(session, std::move(outgoing), now);
  }
  send(session, frame, packet_id);
  count_publish_sent(metrics_, qos, frame->size(), 1);
  ++metrics_.messages_delivered;
}

std::optional<mqtt::PacketId> Delivery::send_leased(Session& session, Outgoing outgoing, Now now) {
  const mqtt::Message& message = *outgoing.message;
  if (session.extras && is_filtered_out(session, message)) return std::nullopt;
  const PublishForm form{session.version, outgoing.qos, outgoing.retain};
  TopicForm topic;
  if (session.extras) topic.hidden = session.extras->view.hidden(message.topic());
  const FramePtr frame =
      encode_publish(message, form, outgoing.subscription_ids, expiry_clock(message, now), topic);
  if (!frame || frame->size() > session.packet_bytes_max) return std::nullopt;
  note_sent(session, message, form.qos, now);
  mqtt::PacketId packet_id = 0;
  if (form.qos != QoS::at_most_once) {
    InflightEntry& entry = session.inflight.add(std::move(outgoing), now.mono);
    entry.state = InflightState::leased;
    packet_id = entry.packet_id;
  }
  send(session, frame, packet_id);
  count_publish_sent(metrics_, form.qos, frame->size(), 1);
  ++metrics_.messages_delivered;
  return packet_id;
}

mqtt::PacketId Delivery::put_in_flight_durably(Session& session, Outgoing&& outgoing, Now now) {
  Qos2Ids* const ids = outgoing.qos == QoS::exactly_once ? session.journal->qos2_ids.get() : nullptr;
  const Qos2Ids::Added added =
      ids != nullptr ? ids->add(session.inflight, std::move(outgoing), now.mono)
                     : Qos2Ids::Added{session.inflight.add(std::move(outgoing), now.mono), false};
  if (added.first_use) send_pubrel(session, added.entry.packet_id);
  journal_.send(session, added.entry);
  return added.entry.packet_id;
}

bool Delivery::send_again(Session& session, const InflightEntry& entry, Now now) {
  const Outgoing& outgoing = entry.outgoing;
  // [MQTT-3.3.1-1]
  const PublishForm form{session.version, outgoing.qos, outgoing.retain, true};
  TopicForm topic;
  if (session.extras) topic.hidden = session.extras->view.hidden(outgoing.message->topic());
  const FramePtr frame = encode_publish(*outgoing.message, form, outgoing.subscription_ids,
                                        expiry_clock(*outgoing.message, now), topic);
  if (!frame || frame->size() > session.packet_bytes_max) return false;
  send(session, frame, entry.packet_id);
  count_publish_sent(metrics_, outgoing.qos, frame->size(), 1);
  return true;
}

void Delivery::send_pubrel(Session& session, mqtt::PacketId packet_id) {
  const auto packet =
      mqtt::make_ack(mqtt::PacketType::pubrel, packet_id, mqtt::ReasonCode::success, session.version);
  if (session.defers_packets()) {
    defer(session, frame_of(packet.bytes()), 0);
  } else if (output_.send_small(session.conn, packet.bytes()) > config_.output_bytes_max) {
    session.congested = true;
  }
  ++session.traffic.others_sent;
  metrics_.bytes_sent += packet.bytes().size();
  ++metrics_.packets_sent;
  ++metrics_.packets_pubrel_sent;
}

void Delivery::pump_resends(Session& session, Now now) {
  for (InflightEntry* entry : session.inflight.in_order()) {
    if (!entry->awaits_resend) continue;
    if (!can_send(session, QoS::at_least_once)) return;
    // A QoS 2 message that was sent cannot be withheld: under a new packet id, it could arrive twice.
    const bool is_checked =
        session.extras && (entry->state != InflightState::awaiting_pubrec || !withholds_filtered(session));
    if (is_checked && entry->state != InflightState::awaiting_pubrec &&
        awaits_check(session, *entry->outgoing.message, now))
      return;
    session.inflight.mark_resent(*entry, now.mono);
    if (is_checked && is_filtered_out(session, *entry->outgoing.message)) {
      journal_.drop(session, entry->outgoing);
    } else {
      if (send_again(session, *entry, now)) continue;
      drop(session, entry->outgoing, Discard::too_large);
    }
    session.inflight.remove(*entry);
  }
}

void Delivery::pump_queue(Session& session, Now now) {
  while (const Outgoing* next = session.queue->peek()) {
    if (!can_send(session, next->qos)) break;
    if (session.extras && awaits_check(session, *next->message, now)) break;
    if (next->message->created_at() >= session.connected_at) observation_.count(*next->message, 1, now);
    send_fresh(session, session.queue->pop(), now);
  }
  if (session.queue->has_paged()) journal_.read_ahead(session);
  if (session.queue->bytes() < queue_bytes_max(session) / 2) session.queue->catches_up();
}

void Delivery::pump_retained(Session& session, Now now) {
  while (const Outgoing* next = session.retained_backlog->next()) {
    if (!can_send(session, next->qos)) break;
    send_fresh(session, session.retained_backlog->pop_front(), now);
  }
  if (session.retained_backlog->empty()) session.retained_backlog.reset();
}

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
  // The index of a queue has deadlines, but not the stamps that they come from.
  now.wall = time_.now_for_all_since(session.created_at, now.wall);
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
  const bool expired = removed.entry.expires_at <= now.wall &&
                       removed.entry.expires_at <= time_.now_for_all_since(session.created_at, now.wall);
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
