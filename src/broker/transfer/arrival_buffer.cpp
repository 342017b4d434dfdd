#include "broker/transfer/arrival_buffer.hpp"

#include <memory>

namespace meshmq::broker {

namespace {

/// False if the session has left and returned since, which restarts its timer.
bool is_due(const Session& session, Now now) {
  return session.arrival && session.arrival->due <= now.mono;
}

}  // namespace

// ---------------------------------------------------------------- stages

void ArrivalBuffer::begin(Session& session, Now now) {
  session.arrival->due = now.mono + buffering_max;
  buffering_.emplace_back(session.arrival->due, session.client_id);
}

void ArrivalBuffer::drain(Session& session, Now now) {
  release_held(session, now);
  Arrival& arrival = *session.arrival;
  arrival.buffering = false;
  arrival.buffered_own = 0;
  for (Outgoing& outgoing : std::exchange(arrival.buffered, {})) {
    world_.journal.drop(session, outgoing);
    outgoing.row = 0;
    if (!arrival.received.insert(outgoing)) {
      world_.log.mark(marks::relayed_copy_recognized);
      continue;
    }
    deliver(session, std::move(outgoing), now);
  }
}

void ArrivalBuffer::settle(Session& session, Now now) {
  MESHMQ_ASSERT(session.arrival->buffered.empty(), "a session is drained before it settles");
  session.moving = Moving::settled;
  session.arrival->buffering = session.arrival->relaying = false;
  session.arrival->due = now.mono + world_.config.message_lateness_max;
  lingering_.emplace_back(session.arrival->due, session.client_id);
}

void ArrivalBuffer::drop_cutover(Session& session) const {
  session.arrival->cutover = nullptr;
  // A later merge must not take the skipped messages for delivered ones.
  if (const auto skipped = std::exchange(session.arrival->skipped_until, std::nullopt)) {
    session.installed_at = *skipped;
    session.subscribed_at = world_.dispatcher.recent().later_of(session.subscribed_at, *skipped);
  }
}

/// Arrival's ids have no age and every move extends their life, so they would pile up in a session that keeps
/// moving. In a healthy cluster no copy is as late as the deduplication window.
void ArrivalBuffer::forget_old_ids(Session& session, Now now) const {
  if (session.moving != Moving::settled || !world_.journal.dedup_ids_expire()) return;
  MessageIds& ids = session.arrival->received.ids();
  const TimePoint settled_at = session.arrival->due - world_.config.message_lateness_max;
  const bool is_old = settled_at + SessionJournal::dedup_retention <= now.mono;
  if (is_old || !has_room_for_id(session, world_.config.dedup.arrival_ids)) ids = MessageIds();
  if (is_old) session.arrival->predecessors = {};
}

bool ArrivalBuffer::has_room_for_id(Session& session, std::size_t limit) const {
  const bool has_room = session.arrival->received.ids().size() < limit;
  if (!has_room) ++world_.metrics.session_dedup_overflow;
  return has_room;
}

void ArrivalBuffer::expire(Session& session, Now now) {
  release_held(session, now);
  drop_cutover(session);
  // Dormancy decides merges, so it ends on time.
  session.end_dormancy(world_.config.node_name);
  const bool judges_hints = !session.arrival->former_owners.empty() || !session.arrival->offered.empty();
  if (judges_hints && session.journal && !world_.journal.dedup_ids_expire()) {
    world_.log.mark(marks::move_remembered);
    return settle(session, now);
  }
  session.moving = Moving::none;
  session.arrival.reset();
}

void ArrivalBuffer::tick(Now now) {
  if (holding_.copies != 0) forget_released();
  if ((!buffering_.empty() || !lingering_.empty()) && !std::exchange(handling_due_, true))
    world_.jobs.run("arrival deadlines", std::bind_front(&ArrivalBuffer::handle_due, this), now);
}

bool ArrivalBuffer::handle_due(Budget& budget, Now now) {
  for (; !buffering_.empty() && buffering_.front().first <= now.mono; budget.spend(1)) {
    if (budget.exhausted()) return false;
    Session* session = world_.sessions.find(buffering_.front().second);
    buffering_.pop_front();
    if (session == nullptr || !is_due(*session, now) || !is_relayed_to(*session)) continue;
    // No client waits, and a promotion ends by itself, but only once it has detected any second failure.
    const bool in_promotion = awaits_hints(*session) && session->is_dormant();
    in_promotion ? begin(*session, now) : drain(*session, now);
  }
  for (; !lingering_.empty() && lingering_.front().first <= now.mono; budget.spend(1)) {
    if (budget.exhausted()) return false;
    Session* session = world_.sessions.find(lingering_.front().second);
    if (session != nullptr && session->moving == Moving::settled && is_due(*session, now))
      expire(*session, now);
    lingering_.pop_front();
  }
  handling_due_ = false;
  return true;
}

// ---------------------------------------------------------------- messages

bool ArrivalBuffer::skips(Session& session, const mqtt::Message& message) const {
  if (session.cutover() == nullptr || !session.cutover()->covers(message)) return false;
  session.arrival->skipped_until = world_.dispatcher.recent().end();
  return true;
}

bool ArrivalBuffer::take_direct(Session& session, const Outgoing& outgoing, Now now) {
  const mqtt::Message& message = *outgoing.message;
  Arrival& arrival = *session.arrival;
  note_residence(session, outgoing);
  if (arrival.received.contains(outgoing)) {
    if (session.journal) world_.journal.wait_for_original_commit();
    return true;
  }
  const bool downgraded = outgoing.qos == mqtt::QoS::at_most_once && message.qos() != outgoing.qos;
  if (downgraded && !arrival.former_owners.empty() && has_room_for_id(session, RecentMessages::capacity / 4))
    arrival.received.ids().insert(downgraded_id(message));
  if (session.moving == Moving::settled) return holding_.restored && hold(session, outgoing, now);
  if (arrival.buffering) {
    arrival.buffered.push_back(provisional(session, outgoing));
    if (arrival.buffered.size() < buffered_max) return true;
    ++world_.metrics.session_order_overflow;
    drain(session, now);
    return true;
  }
  const bool remembers = arrival.relaying || (outgoing.qos == mqtt::QoS::exactly_once &&
                                              has_room_for_id(session, world_.config.dedup.unmerged_ids));
  return (remembers && !arrival.received.insert(outgoing)) ||
         (holding_.restored && hold(session, outgoing, now));
}

/// A message for a group can come out of order, and so can one of QoS 0 when its link has been reconnected.
void ArrivalBuffer::note_residence(Session& session, const Outgoing& outgoing) const {
  Residence& residence = session.arrival->residence;
  if (outgoing.group || session.arrival->former_owners.empty()) return;
  if (!residence.has_begun(barriers_passed_)) return world_.log.mark(marks::residence_awaits_barrier);
  if (outgoing.message->qos() == mqtt::QoS::at_most_once)
    return world_.log.mark(marks::residence_ignores_qos0);
  if (session.arrival->relaying) world_.log.mark(marks::residence_while_relaying);
  if (!residence.note(*outgoing.message)) ++world_.metrics.session_dedup_overflow;
}

void ArrivalBuffer::routes_done(Session& session, SubscribeToken token) {
  if (!session.arrival || session.arrival->former_owners.empty()) return;
  if (session.arrival->residence.await_barrier(token.value, barriers_begun_ + 1)) barrier_wanted_ = true;
}

bool ArrivalBuffer::begin_barrier() {
  if (barriers_begun_ != barriers_passed_ || !std::exchange(barrier_wanted_, false)) return false;
  ++barriers_begun_;
  return true;
}

void ArrivalBuffer::take_early(Session& session, std::vector<Outgoing> early) {
  Arrival& arrival = *session.arrival;
  for (Outgoing& outgoing : early) {
    if (!world_.dispatcher.reconsider(session, outgoing) || world_.journal.is_repetition(session, outgoing))
      continue;
    arrival.buffered.push_back(provisional(session, std::move(outgoing)));
    ++arrival.buffered_own;
    world_.log.mark(marks::early_message_taken);
  }
}

void ArrivalBuffer::take_relayed(Session& session, Outgoing outgoing, Relayed how, Now now) {
  // Without an arrival it is a different session: the client has made a clean start.
  if (!is_relayed_to(session)) return;
  // [MQTT-3.10.4-2] The former owner does not know how the subscriptions have changed since the move.
  if (!outgoing.group && !world_.dispatcher.reconsider(session, outgoing)) return;
  if (!outgoing.group && predates_subscriptions(session, *outgoing.message)) return;
  Arrival& arrival = *session.arrival;
  if (how == Relayed::own && arrival.buffering) {
    arrival.buffered.insert(arrival.buffered.begin() + arrival.buffered_own++,
                            provisional(session, std::move(outgoing)));
    return;
  }
  if (!arrival.received.insert_indirect(outgoing)) return;
  deliver(session, std::move(outgoing), now);
}

void ArrivalBuffer::take_hint(Session& session, Outgoing outgoing, Now now) {
  // During a move, a hint would overtake older messages that are still being relayed.
  const bool holds = session.arrival && (session.arrival->buffering || holding_.restored);
  if (!holds || !hold(session, outgoing, now)) deliver(session, std::move(outgoing), now);
}

void ArrivalBuffer::note_offered(Session& session, const HintNumber& number, Now now) {
  if (!session.arrival) {
    session.arrival = std::make_unique<Arrival>();
    settle(session, now);
  }
  OutboxRanges& offered = session.arrival->offered;
  if (offered.add(number)) world_.journal.change_head(session);
  if (offered.trim(world_.config.dedup.outbox_ranges)) ++world_.metrics.session_dedup_overflow;
}

bool ArrivalBuffer::predates_subscriptions(Session& session, const mqtt::Message& message) const {
  if (!session.arrival || session.arrival->new_subscriptions.empty()) return false;
  bool predates = true;
  world_.subscriptions.match(message.topic(), [&](SubscriberList& list) {
    if (predates && SubscriptionTable::find(session, list) != nullptr)
      predates = session.arrival->new_subscriptions.made_after(SubscriptionTable::filter_of(list), message);
  });
  return predates;
}

void ArrivalBuffer::deliver(Session& session, Outgoing outgoing, Now now) {
  if (world_.journal.is_repetition(session, outgoing)) return;
  world_.dispatcher.split(session, std::move(outgoing), [&](Outgoing copy) {
    world_.delivery.deliver_late(session, std::move(copy), now);
  });
}

Outgoing ArrivalBuffer::provisional(Session& session, Outgoing outgoing) {
  if (!session.arrival->received.contains(outgoing)) world_.journal.queue(session, outgoing, true);
  return outgoing;
}

// ---------------------------------------------------------------- what other nodes have buffered

void ArrivalBuffer::hold_for_restored(bool on, Now now) {
  holding_.restored = on;
  if (!on) return release_all_held(now);
  // After a pause, that includes the sessions which have always been here.
  world_.sessions.for_each([&](const Session& listed) {
    if (!listed.journal || listed.arrival) return;
    Session& session = *world_.sessions.find(listed.client_id);
    session.arrival = std::make_unique<Arrival>();
    settle(session, now);
  });
}

bool ArrivalBuffer::hold(Session& session, Outgoing outgoing, Now now) {
  if (holding_.copies >= buffered_max || holding_.bytes >= held_bytes_max) {
    ++world_.metrics.session_order_overflow;
    world_.log.warning("Too many buffered messages to merge by time: they are queued as they arrive");
    release_all_held(now);
    holding_.restored = false;
    holding_.paused_until = now.mono + buffering_max;
  }
  if (now.mono < holding_.paused_until) return false;
  if (world_.journal.is_repetition(session, outgoing)) return true;
  std::unique_ptr<HeldMessages>& held = session.arrival->held;
  if (!held) {
    held = std::make_unique<HeldMessages>();
    holding_.client_ids.push_back(session.client_id.str());
  }
  if (held->contains(outgoing)) {
    world_.journal.wait_for_original_commit();
    return true;
  }
  ++holding_.copies;
  const std::uint64_t id = outgoing.message->id();
  if (std::exchange(holding_.last_id, id) != id) holding_.bytes += outgoing.message->footprint();
  world_.journal.queue(session, outgoing, true);
  held->add(std::move(outgoing));
  return true;
}

void ArrivalBuffer::release_held(Session& session, Now now) {
  if (!session.arrival || !session.arrival->held) return;
  world_.log.mark(marks::held_messages_merged);
  for (Outgoing& outgoing : std::move(*std::exchange(session.arrival->held, nullptr)).merged()) {
    world_.journal.drop(session, outgoing);
    outgoing.row = 0;
    deliver(session, std::move(outgoing), now);
  }
}

void ArrivalBuffer::release_all_held(Now now) {
  for (const std::string& client_id : holding_.client_ids) {
    if (Session* session = world_.sessions.find(client_id)) release_held(*session, now);
  }
  forget_released();
}

/// The limits apply anew once no session holds anything.
void ArrivalBuffer::forget_released() {
  for (std::vector<std::string>& ids = holding_.client_ids; !ids.empty(); ids.pop_back()) {
    const Session* session = world_.sessions.find(ids.back());
    if (session != nullptr && session->arrival && session->arrival->held) return;
  }
  holding_ = {.restored = holding_.restored, .paused_until = holding_.paused_until};
}

}  // namespace meshmq::broker
