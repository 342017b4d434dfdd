// The new owner's side of a move.

#include <algorithm>
#include <utility>

#include "broker/contract/queues/lane_name.hpp"
#include "broker/transfer/session_transfer.hpp"

namespace meshmq::broker {

/// A merge compares all subscriptions of both sessions, and a lane's route tells rules that the lane exists.
bool SessionTransfer::needs_staging(std::string_view client_id, std::size_t subscriptions) const {
  return subscriptions > world_.paced.slice_subscriptions() && !staging_.contains(client_id) &&
         !is_lane(client_id) && world_.sessions.find(client_id) == nullptr;
}

RowNumber SessionTransfer::future_number(std::string_view client_id, const Config& zone, BacklogId backlog) {
  if (const Session* queue = backlogs_.find(backlog, client_id); queue != nullptr && queue->journal)
    return queue->journal->number;
  return zone.durable_sessions && world_.journal.begun() ? world_.journal.reserve_number() : 0;
}

bool SessionTransfer::stage(std::string_view snapshot, BacklogId backlog, SubscriptionStaging::Done done) {
  const std::string_view client_id = snapshot_client_id(snapshot);
  if (!needs_staging(client_id, snapshot_subscription_count(snapshot)))
    return staging_.in_progress(client_id);
  const SessionAttributes attributes = snapshot_attributes(snapshot);
  const RowNumber number = future_number(client_id, world_.zones.resolve(attributes.zone, 0), backlog);
  staging_.begin(std::string(client_id), snapshot_subscriptions(snapshot), number, std::move(done));
  return true;
}

Session& SessionTransfer::install(IncomingSession& incoming, Origin origin, Now now) {
  if (origin == Origin::move) incoming.attributes.predecessors.add(incoming.fingerprint());
  if (incoming.staged) {
    SubscriptionTable::hand_over(*incoming.staged->placeholder, *incoming.session);
    SharedGroups::hand_over(*incoming.staged->placeholder, *incoming.session);
  }
  Session& session = world_.sessions.adopt(std::move(incoming.session));
  session.zone = &world_.zones.resolve(incoming.attributes.zone, incoming.zone_index);
  session.interrupted = incoming.attributes.interrupted;
  if (session.has_waiting()) session.queue->arrange(session.zone->queue_priorities);
  if (session.disconnected_at == 0) {
    session.detached_at = now.mono;
    session.disconnected_at = now.wall;
  }
  session.moving = Moving::arriving;
  life_.update_groups(session);
  remember_waiting(session);
  session.arrival->new_subscriptions = incoming.attributes.new_subscriptions;
  session.arrival->offered = incoming.attributes.offered;
  session.arrival->predecessors = incoming.attributes.predecessors;
  if (incoming.attributes.move) session.arrival->created_after = incoming.attributes.move->created_after;
  session.installed_at = session.subscribed_at = world_.dispatcher.recent().end();
  // Nobody relays. Hints that other nodes have stored are delivered unless the session has them.
  if (origin == Origin::disk) arrivals_.settle(session, now);
  if (origin != Origin::move) return session;
  if (session.zone->zone_name != world_.config.zone_name) world_.log.mark(marks::zone_kept);
  const auto leaving = leaving_.find(session.client_id.str());
  if (leaving == leaving_.end()) {
    session.arrival->cutover = world_.dispatcher.watermarks().cut();
    world_.log.mark(marks::cutover_by_ids);
  } else if (const auto& earlier = leaving->second.forwarder->arrival) {
    // The forwarding entry has been receiving the session's messages all along.
    session.arrival->cutover = earlier->cutover;
  }
  return session;
}

bool SessionTransfer::routes_done(SubscribeToken token) {
  const auto it = adopting_.find(token);
  if (it == adopting_.end()) return expected_.routes_done(token);
  const std::string client_id = std::move(it->second);
  adopting_.erase(it);
  if (Session* session = world_.sessions.find(client_id)) {
    for (const SubscriptionRef& ref : session->subscriptions) ref.list->route_known(token);
    arrivals_.routes_done(*session, token);
  }
  world_.node.sessions.adopted(client_id);
  return true;
}

void SessionTransfer::relayed(std::string_view client_id, std::string_view bytes, Relayed how, Now now,
                              WallMillis clock_ahead) {
  ByteReader r(bytes);
  Outgoing outgoing = read_outgoing(r, clock_ahead);
  if (!outgoing.message) {
    count_discard(world_.metrics, Discard::malformed);
    return world_.log.error("Relayed message for '{}' is corrupt", client_id);
  }
  world_.dispatcher.watermarks().observe(*outgoing.message);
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
  arrivals_.take_relayed(*session, std::move(outgoing), how, now);
}

void SessionTransfer::caught_up(std::string_view client_id, Now now) {
  Session* session = world_.sessions.find(client_id);
  if (session != nullptr && ArrivalBuffer::is_relayed_to(*session)) arrivals_.drain(*session, now);
}

void SessionTransfer::arrival_over(std::string_view client_id, Now now) {
  Session* session = world_.sessions.find(client_id);
  if (session == nullptr || !ArrivalBuffer::is_relayed_to(*session)) return;
  arrivals_.drain(*session, now);
  // Direct messages are no longer recorded from here on.
  const auto of_others = [&](const Straggler& late) { return late.client_id != client_id; };
  const auto own = std::stable_partition(stragglers_.begin(), stragglers_.end(), of_others);
  for (auto it = own; it != stragglers_.end(); ++it)
    relayed(client_id, std::move(it->outgoing), Relayed::in_order, now);
  stragglers_.erase(own, stragglers_.end());
  session->arrival->relaying = false;
  if (session->journal && !merger_.is_merging(client_id)) session->arrival->received.end_relaying();
  if (!session->arrival->remember) arrivals_.settle(*session, now);
}

void SessionTransfer::tick(Now now) {
  while (!stragglers_.empty() && stragglers_.front().due <= now.mono) {
    Straggler late = std::move(stragglers_.front());
    stragglers_.pop_front();
    if (is_known(late.client_id, late.outgoing)) continue;
    const Session* session = world_.sessions.find(late.client_id);
    const bool overtakes = session != nullptr && ArrivalBuffer::awaits_hints(*session);
    relayed(late.client_id, std::move(late.outgoing), overtakes ? Relayed::straggler : Relayed::in_order,
            now);
  }
  arrivals_.tick(now);
  expected_.tick(now);
  world_.dispatcher.watermarks().tick(now.mono, world_.config.message_lateness_max,
                                      world_.journal.dedup_ids_expire());
}

bool SessionTransfer::divert(Session& session, const Outgoing& outgoing, Now now) {
  if (session.moving == Moving::expected) expected_.collect(session, outgoing);
  if (session.moving == Moving::expected || session.moving == Moving::ending) return true;
  if (arrivals_.skips(session, *outgoing.message)) return true;
  if (session.moving == Moving::leaving) {
    relay_and_keep(session, outgoing);
    return true;
  }
  return arrivals_.take_direct(session, outgoing, now);
}

}  // namespace meshmq::broker
