// The new owner's side of a move: orders and deduplicates relayed and direct messages.

#include <algorithm>
#include <utility>

#include "broker/channel/session_acl.hpp"
#include "broker/transfer/session_transfer.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

namespace {

/// False if the session has left and returned since, which restarts its timer.
bool is_due(const Session& session, Now now) {
  return session.arrival && session.arrival->due <= now.mono;
}

}  // namespace

Session& SessionTransfer::install(Incoming& incoming, Origin origin, Now now) {
  Session& session = world_.sessions.adopt(std::move(incoming.session));
  session.zone = &world_.zones.resolve(incoming.attributes.zone, incoming.zone_index);
  session.interrupted = incoming.attributes.interrupted;
  if (session.has_waiting()) session.queue->arrange(session.zone->queue_priorities);
  if (session.disconnected_at == 0) {
    session.detached_at = now.mono;
    session.disconnected_at = now.wall;
  }
  session.moving = Moving::arriving;
  remember_waiting(session);
  session.arrival->new_subscriptions = incoming.attributes.new_subscriptions;
  session.arrival->new_subscriptions.rebase(session.created_at);
  session.arrival->installed_at = session.subscribed_at = world_.dispatcher.recent().end();
  if (origin == Origin::move) {
    // A forwarding entry has been receiving the session's messages all along.
    const auto forwarder = leaving_.find(session.client_id.str());
    session.arrived_at = forwarder == leaving_.end() ? now.wall : forwarder->second.forwarder->arrived_at;
  } else if (origin == Origin::disk) {
    // Nobody relays. Hints that other nodes have stored are delivered unless the session has them.
    session.moving = Moving::settled;
    session.arrival->buffering = false;
    session.arrival->relaying = false;
    linger(session, now);
  }
  return session;
}

/// Merges a duplicate session: the local one keeps its subscriptions and gets the other's messages, except
/// those that either has delivered already.
void SessionTransfer::merge(Session& session, Session& other, const std::vector<SavedSubscription>& of_other,
                            Now now, bool complete) {
  session.moving == Moving::arriving ? drain(session, now) : release_held(session, now);
  if (!session.arrival) session.arrival = std::make_unique<Arrival>();
  Arrival& arrival = *session.arrival;
  remember_waiting(session, mqtt::QoS::at_least_once);
  for (const DedupId inherited_id : arrival.inherited) arrival.received.ids().insert(inherited_id.id);
  for (const DedupId inherited_id : other.arrival->inherited) {
    other.arrival->received.ids().insert(inherited_id.id);
    arrival.inherited.push_back(inherited_id);
  }
  const bool durable =
      session.journal || !arrival.former_owners.empty() || !other.arrival->former_owners.empty();
  arrival.former_owners.unite(other.arrival->former_owners);
  note_delivered(session, arrival.received.before_merge());
  session.moving = Moving::arriving;
  arrival.buffering = true;
  arrival.relaying = true;
  session.subscribed_at = std::max(session.subscribed_at, session.created_at);
  session.created_at = std::min(session.created_at, other.created_at);
  session.enqueued_count += other.enqueued_count;
  session.dropped_count += other.dropped_count;

  std::vector<Outgoing> waiting;
  for (InflightEntry* entry : other.inflight.in_order()) {
    if (entry->state != InflightState::awaiting_pubcomp) waiting.push_back(std::move(entry->outgoing));
    if (durable && entry->state != InflightState::awaiting_puback)
      world_.delivery.release(session, entry->packet_id, now);
  }
  while (other.has_waiting()) waiting.push_back(other.queue->pop());
  MessageIds got = other.arrival->received.ids();
  for (const Outgoing& outgoing : waiting) {
    got.erase(outgoing.message->id());
    got.erase(copy_id(outgoing));
  }
  arrival.received.by_merged().ids.merge(got);
  for (const SavedSubscription& subscription : of_other) {
    arrival.new_subscriptions.erase(subscription.filter);
    if (!topic::is_shared(subscription.filter))
      arrival.received.by_merged().filters.push_back(subscription.filter);
  }
  if (!session.online && complete) drop_delivered_by_merged(session);
  for (Outgoing& outgoing : waiting) {
    // A direct copy may be buffered, and then is not marked as seen yet.
    if (!arrival.received.insert_indirect(outgoing)) continue;
    world_.delivery.deliver_late(session, std::move(outgoing), now);
  }
}

bool SessionTransfer::strip_if_other_identity(Session& session, Incoming& incoming) {
  Session& other = *incoming.session;
  std::vector<SavedSubscription>& of_other = incoming.subscriptions;
  const auto is_outside = [&](const SavedSubscription& one) {
    return session.view && !is_below_mountpoint(one.filter, session.view->mountpoint);
  };
  // Version 0.1 stored no zone names.
  const std::string& zone = incoming.attributes.zone.name;
  const bool same_zone = zone.empty() || session.zone->zone_name.empty() || zone == session.zone->zone_name;
  const bool same = session.username.view() == other.username.view() && same_zone &&
                    std::none_of(of_other.begin(), of_other.end(), is_outside);
  if (same || !session.zone->reauthorize_sessions) return false;
  std::erase_if(of_other, [&](const SavedSubscription& one) {
    return !may_inherit_subscription(world_, session, one.filter, one.options.qos());
  });
  const auto denied = [&](const Outgoing& outgoing) {
    return !may_inherit_message(world_, session, outgoing);
  };
  for (InflightEntry* entry : other.inflight.in_order()) {
    if (entry->outgoing.message && denied(entry->outgoing)) other.inflight.remove(*entry);
  }
  if (other.queue) (void)other.queue->take_if(denied);
  return true;
}

void SessionTransfer::note_delivered(const Session& session, Delivered& delivered) const {
  // The ids of an earlier merge apply only to the filters of that time.
  if (session.journal) delivered.ids.clear();
  world_.dispatcher.recent().since(std::max({session.created_at, session.arrived_at, session.subscribed_at}),
                                   session.arrived_at,
                                   [&](std::uint64_t id, mqtt::QoS) { delivered.ids.insert(id); });
  delivered.filters.clear();
  for (const SubscriptionRef& ref : session.subscriptions) {
    delivered.filters.emplace_back(SubscriptionTable::filter_of(*ref.list));
  }
  for (const SavedSubscription& group : shared_subscriptions(session))
    delivered.filters.push_back(group.filter);
}

void SessionTransfer::drop_delivered_by_merged(Session& session) {
  const Arrival& arrival = *session.arrival;
  for (InflightEntry* entry : session.inflight.in_order()) {
    if (!entry->outgoing.message || !arrival.received.delivered_by_merged(entry->outgoing)) continue;
    world_.journal.drop(session, entry->outgoing);
    // The client may hold the id.
    const bool owes_pubrel = entry->state == InflightState::awaiting_pubrec && !arrival.former_owners.empty();
    owes_pubrel ? session.inflight.received(*entry, entry->sent_at) : session.inflight.remove(*entry);
  }
  if (!session.has_waiting()) return;
  const auto got = [&](const Outgoing& outgoing) { return arrival.received.delivered_by_merged(outgoing); };
  for (const Outgoing& outgoing : session.queue->take_if(got)) world_.journal.drop(session, outgoing);
}

bool SessionTransfer::routes_done(SubscribeToken token) {
  const auto it = adopting_.find(token);
  if (it == adopting_.end()) return false;
  const std::string client_id = std::move(it->second);
  adopting_.erase(it);
  if (Session* session = world_.sessions.find(client_id)) {
    for (const SubscriptionRef& ref : session->subscriptions) ref.list->route_known(token);
  }
  world_.node.sessions.adopted(client_id);
  return true;
}

void SessionTransfer::relayed(std::string_view client_id, std::string_view bytes, Relayed how, Now now,
                              WallMillis clock_ahead) {
  ByteReader r(bytes);
  Outgoing outgoing = read_outgoing(r, clock_ahead);
  if (!outgoing.message) return world_.log.error("Relayed message for '{}' is corrupt", client_id);
  relayed(client_id, std::move(outgoing), how, now);
}

/// To the session here, or to its forwarding entry.
bool SessionTransfer::is_known(std::string_view client_id, const Outgoing& outgoing) const {
  const Session* session = world_.sessions.find(client_id);
  if (session == nullptr) {
    const auto it = leaving_.find(client_id);
    if (it == leaving_.end()) return true;
    session = it->second.forwarder.get();
  }
  return session->arrival && session->arrival->received.contains(outgoing);
}

void SessionTransfer::relayed(std::string_view client_id, Outgoing outgoing, Relayed how, Now now) {
  if (how == Relayed::straggler) {
    if (is_known(client_id, outgoing)) return;
    stragglers_.push_back({now.mono + straggler_wait, std::string(client_id), std::move(outgoing)});
    return;
  }
  Session* session = world_.sessions.find(client_id);
  if (session == nullptr) {
    // The session has moved on, or has ended.
    const auto it = leaving_.find(client_id);
    if (it == leaving_.end()) return;
    world_.node.sessions.relay(client_id, outgoing);
    Session& forwarder = *it->second.forwarder;
    if (forwarder.journal && !outgoing.group && world_.dispatcher.reconsider(forwarder, outgoing))
      keep(forwarder, std::move(outgoing));
    return;
  }
  // Without an arrival it is a different session: the client has made a clean start.
  if (session->moving != Moving::arriving || !session->arrival->relaying) return;
  // [MQTT-3.10.4-2] The former owner does not know how the subscriptions have changed since the move.
  if (!outgoing.group && !world_.dispatcher.reconsider(*session, outgoing)) return;
  if (!outgoing.group && predates_subscriptions(*session, *outgoing.message)) return;
  Arrival& arrival = *session->arrival;
  if (how == Relayed::own && arrival.buffering) {
    arrival.buffered.insert(arrival.buffered.begin() + arrival.buffered_own++,
                            provisional(*session, std::move(outgoing)));
    return;
  }
  if (!arrival.received.insert_indirect(outgoing)) return;
  world_.delivery.deliver_late(*session, std::move(outgoing), now);
}

void SessionTransfer::caught_up(std::string_view client_id, Now now) {
  Session* session = world_.sessions.find(client_id);
  if (session != nullptr && session->moving == Moving::arriving && session->arrival->relaying)
    drain(*session, now);
}

Outgoing SessionTransfer::provisional(Session& session, Outgoing outgoing) {
  if (!session.arrival->received.contains(outgoing)) world_.journal.queue(session, outgoing, true);
  return outgoing;
}

void SessionTransfer::drain(Session& session, Now now) {
  release_held(session, now);
  Arrival& arrival = *session.arrival;
  arrival.buffering = false;
  arrival.buffered_own = 0;
  for (Outgoing& outgoing : std::exchange(arrival.buffered, {})) {
    world_.journal.drop(session, outgoing);
    outgoing.row = 0;
    if (!arrival.received.insert(outgoing)) continue;
    world_.delivery.deliver_late(session, std::move(outgoing), now);
  }
}

void SessionTransfer::arrival_over(std::string_view client_id, Now now) {
  Session* session = world_.sessions.find(client_id);
  if (session == nullptr || session->moving != Moving::arriving || !session->arrival->relaying) return;
  drain(*session, now);
  // Direct messages are no longer recorded from here on.
  const auto of_others = [&](const Straggler& late) { return late.client_id != client_id; };
  const auto own = std::stable_partition(stragglers_.begin(), stragglers_.end(), of_others);
  for (auto it = own; it != stragglers_.end(); ++it)
    relayed(client_id, std::move(it->outgoing), Relayed::in_order, now);
  stragglers_.erase(own, stragglers_.end());
  session->arrival->relaying = false;
  if (session->journal && !merging_.contains(client_id)) session->arrival->received.end_relaying();
  if (session->arrival->remember) return;
  session->moving = Moving::settled;
  linger(*session, now);
}

void SessionTransfer::linger(Session& session, Now now) {
  session.arrival->due = now.mono + world_.config.message_lateness_max;
  lingering_.emplace_back(session.arrival->due, session.client_id);
}

void SessionTransfer::tick(Now now) {
  if (holding_.copies != 0) forget_released();
  while (!stragglers_.empty() && stragglers_.front().due <= now.mono) {
    Straggler late = std::move(stragglers_.front());
    stragglers_.pop_front();
    if (is_known(late.client_id, late.outgoing)) continue;
    const Session* session = world_.sessions.find(late.client_id);
    const bool overtakes = session != nullptr && awaits_hints(*session);
    relayed(late.client_id, std::move(late.outgoing), overtakes ? Relayed::straggler : Relayed::in_order,
            now);
  }
  while (!buffering_.empty() && buffering_.front().first <= now.mono) {
    const Session* session = world_.sessions.find(buffering_.front().second);
    if (session != nullptr && is_due(*session, now)) caught_up(session->client_id, now);
    buffering_.pop_front();
  }
  while (!lingering_.empty() && lingering_.front().first <= now.mono) {
    Session* session = world_.sessions.find(lingering_.front().second);
    if (session != nullptr && session->moving == Moving::settled && is_due(*session, now)) {
      release_held(*session, now);
      session->moving = Moving::none;
      session->arrival.reset();
    }
    lingering_.pop_front();
  }
}

bool SessionTransfer::divert(Session& session, const Outgoing& outgoing, Now now) {
  if (session.moving == Moving::ending) return true;
  const mqtt::Message& message = *outgoing.message;
  // Accepted before the session's routes to this node can have been known, so its copy went to the former
  // owner.
  if (message.created_at() < session.arrived_at) return true;
  if (session.moving == Moving::leaving) {
    world_.node.sessions.relay(session.client_id, outgoing);
    keep(session, outgoing);
    return true;
  }
  Arrival& arrival = *session.arrival;
  if (arrival.received.contains(outgoing)) {
    if (session.journal) world_.journal.wait_for_original_commit();
    return true;
  }
  const bool downgraded = outgoing.qos == mqtt::QoS::at_most_once && message.qos() != outgoing.qos;
  if (downgraded && !arrival.former_owners.empty() &&
      arrival.received.ids().size() < RecentMessages::capacity / 4)
    arrival.received.ids().insert(downgraded_id(message));
  if (session.moving == Moving::settled) return holding_.restored && hold(session, outgoing, now);
  if (arrival.buffering) {
    arrival.buffered.push_back(provisional(session, outgoing));
    if (arrival.buffered.size() >= buffered_max) drain(session, now);
    return true;
  }
  const bool remembers = arrival.relaying || (outgoing.qos == mqtt::QoS::exactly_once &&
                                              arrival.received.ids().size() < remembered_max);
  return remembers && !arrival.received.insert(outgoing);
}

}  // namespace meshmq::broker
