#include "broker/transfer/session_transfer.hpp"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <unordered_set>
#include <utility>

#include "broker/channel/subscribe/session_checks.hpp"
#include "topic/filter.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

using mqtt::ReasonCode;

namespace {

/// Pauses deliveries if what `other` brings must be judged first. True: a check must follow the merge.
bool pause_for_merge(World& world, Session& session, const Session& other) {
  if (!world.checks->follows_rights(session) && !other.has_access_state()) return false;
  if (world.config.enforces_revocation || other.access.has_pending_revocation())
    session.access.apply(AccessEvent::verdicts_outdated);
  session.pause_deliveries();
  world.journal.release_withheld(session);
  return true;
}

}  // namespace

// ---------------------------------------------------------------- former owner

std::optional<std::string> SessionTransfer::export_snapshot(std::string_view client_id, Now now,
                                                            Departure departure) {
  Session* session = world_.sessions.find(client_id);
  if (session == nullptr) return std::nullopt;
  // Messages that are queued from here on are part of the snapshot, and must stay in memory.
  if (session->journal) session->journal->pinned = true;
  if (session->online) {
    closing_.close(*world_.channels.find(session->conn), CloseReason::taken_over,
                   ReasonCode::session_taken_over, now);
    session = world_.sessions.find(client_id);
    if (session == nullptr) return std::nullopt;
  } else if (life_.outlives_expiry(*session, now)) {
    // With the time of its disconnection, it has expired on the other node too unless it is merged there.
    departure = Departure::offline;
  } else if (session->has_expired(now.mono)) {
    life_.end(*session, SessionEnd::terminated, now);
    return std::nullopt;
  }
  // After a clean start, the previous session's forwarding entry may still be here.
  end_leaving(client_id);
  // A placeholder of a request that brought no snapshot has only messages that this session has received.
  expected_.end(client_id, {});
  std::string snapshot = snapshot_for_move(*session, departure, now);
  world_.journal.unpin(*session);
  Leaving leaving{world_.sessions.extract(*session), departure};
  // A session is a group member on one node only. A message picked for it here from now on goes to another
  // member, or waits until its new owner is known.
  session->moving = Moving::leaving;
  life_.update_groups(*session);
  leaving_[session->client_id.str()] = std::move(leaving);
  ++world_.metrics.session_takeovered;
  return snapshot;
}

std::string SessionTransfer::snapshot_for_move(Session& session, Departure departure, Now now) {
  arrivals_.release_held(session, now);
  arrivals_.forget_old_ids(session, now);
  if (session.arrival) session.arrival->residence = {};
  // Messages dispatched here while the session was elsewhere are recent too, but it has not received them.
  const bool fresh = ArrivalBuffer::is_relayed_to(session);
  if (fresh) {
    arrivals_.drain(session, now);
    session.arrival->relaying = false;
  }
  const RecentMessages* recent = fresh ? nullptr : &world_.dispatcher.recent();
  std::string snapshot;
  if (departure == Departure::to_client) {
    // [MQTT-3.1.3-9] The client has reconnected before the will delay expired.
    life_.drop_will(session);
    snapshot = session_snapshot(session, recent, now);
  } else {
    life_.drop_delegated_will(session);
    snapshot = offline_snapshot(session, recent, now);
  }
  if (session.journal) snapshot = with_former_owners(snapshot, session, world_.config.node_name, now);
  MoveAttributes move{.exported_at = now.wall, .created_after = session.creation_cut()};
  ByteWriter watermarks(move.watermarks);
  world_.dispatcher.watermarks().write(watermarks);
  return with_attributes(snapshot, session, &move);
}

bool SessionTransfer::cancel_inbound_qos2(std::string_view client_id, Now now) {
  constexpr Duration disk_wait = std::chrono::seconds(1);
  const Session* session = world_.sessions.find(client_id);
  if (session == nullptr || !session->journal) return true;
  if (session->online &&
      (!session->journal->qos2_records.empty() || world_.journal.is_cancelling(*session))) {
    closing_.close(*world_.channels.find(session->conn), CloseReason::taken_over,
                   ReasonCode::session_taken_over, now);
    return cancel_inbound_qos2(client_id, now);
  }
  return !world_.journal.is_cancelling(*session) || world_.journal.stuck() ||
         session->detached_at + disk_wait <= now.mono;
}

bool SessionTransfer::discard(std::string_view client_id, Now now) {
  Session* session = world_.sessions.find(client_id);
  if (session == nullptr) return false;
  if (session->online) {
    closing_.close(*world_.channels.find(session->conn), CloseReason::discarded,
                   ReasonCode::session_taken_over, now);
    session = world_.sessions.find(client_id);
  }
  if (session != nullptr) life_.end(*session, SessionEnd::discarded, now);
  return true;
}

/// Each copy is relayed, because a new owner of version 0.3 does not split them.
void SessionTransfer::relay_and_keep(Session& forwarder, const Outgoing& outgoing) {
  world_.dispatcher.split(forwarder, outgoing, [&](const Outgoing& copy) {
    world_.node.sessions.relay(forwarder.client_id, copy);
  });
  keep(forwarder, outgoing);
}

/// Queues a relayed message for take_back(), in case the new owner never receives it.
void SessionTransfer::keep(Session& forwarder, Outgoing outgoing) {
  if (world_.journal.is_repetition(forwarder, outgoing)) return;
  if (forwarder.arrival && !forwarder.arrival->received.ids().insert(outgoing.message->id()).second) return;
  world_.dispatcher.split(forwarder, std::move(outgoing),
                          [&](Outgoing copy) { keep_copy(forwarder, std::move(copy)); });
}

void SessionTransfer::keep_copy(Session& forwarder, Outgoing outgoing) {
  if (outgoing.qos == mqtt::QoS::at_most_once && !forwarder.zone->queue_store_qos0) return;
  if (!forwarder.queue) forwarder.queue = std::make_unique<MessageQueue>();
  const std::uint16_t priority = forwarder.zone->queue_priorities.of(outgoing.message->topic());
  world_.journal.enqueue(forwarder, std::move(outgoing), priority);
  // The new owner may deliver everything, so an eviction here is a loss only if the session is taken back. A
  // durable entry, which a crash can bring back without notice, pages out instead.
  const std::size_t limit = forwarder.zone->queue_messages_max;
  if (forwarder.journal || limit == 0 || forwarder.queue->size(priority) <= limit) return;
  if (forwarder.queue->evict(priority).entry.qos == mqtt::QoS::at_most_once) return;
  const auto leaving = leaving_.find(forwarder.client_id.view());
  if (leaving != leaving_.end()) ++leaving->second.evicted;
}

bool SessionTransfer::is_durable(std::string_view client_id) const {
  if (const Session* session = world_.sessions.find(client_id)) return session->journal != nullptr;
  const auto it = leaving_.find(client_id);
  return it != leaving_.end() && it->second.forwarder->journal;
}

void SessionTransfer::committed_elsewhere(std::string_view client_id) {
  const auto it = leaving_.find(client_id);
  if (it == leaving_.end()) return;
  life_.close_journal(*it->second.forwarder);
}

const Session* SessionTransfer::session_or_forwarder(std::string_view client_id) const {
  if (const Session* session = world_.sessions.find(client_id)) return session;
  const auto it = leaving_.find(client_id);
  return it == leaving_.end() ? nullptr : it->second.forwarder.get();
}

void SessionTransfer::end_leaving(std::string_view client_id) {
  const auto it = leaving_.find(client_id);
  if (it == leaving_.end()) return;
  committed_elsewhere(client_id);
  Leaving leaving = std::move(it->second);
  leaving_.erase(it);
  // The will belongs to the new owner now, unless another session is here.
  if (leaving.forwarder->will && world_.sessions.find(client_id) == nullptr)
    life_.drop_will(*leaving.forwarder);
  life_.forget(std::move(leaving.forwarder));
}

void SessionTransfer::take_back(std::string_view client_id, bool arriving, Now now) {
  const auto it = leaving_.find(client_id);
  if (it == leaving_.end()) return;
  if (world_.sessions.find(client_id) != nullptr) return end_leaving(client_id);
  Leaving leaving = std::move(it->second);
  leaving_.erase(it);
  if (leaving.forwarder->arrival) {
    Arrival& arrival = *leaving.forwarder->arrival;
    arrival.relaying = arriving;
    leaving.forwarder->moving = arriving || arrival.remember ? Moving::arriving : Moving::settled;
    if (leaving.forwarder->moving == Moving::settled) arrivals_.settle(*leaving.forwarder, now);
  } else {
    leaving.forwarder->moving = Moving::none;
  }
  if (leaving.departure == Departure::to_client) leaving.forwarder->detached_at = now.mono;
  Session& session = world_.sessions.adopt(std::move(leaving.forwarder));
  count_discard(world_.metrics, Discard::move_cancelled, leaving.evicted);
  if (leaving.evicted != 0) world_.delivery.count_evicted(session, leaving.evicted, "zone.*.max_mqueue_len");
  if (session.journal) session.inflight.diverge(world_.random.next());
  life_.update_groups(session);
  for (const SavedSubscription& group : shared_subscriptions(session)) {
    if (topic::is_exclusive(group.filter)) world_.node.exclusive.arrived(session.client_id, group.filter);
  }
  life_.update_journal(session);
  world_.sessions.schedule(session);
}

void SessionTransfer::join_group(Session& session, const SavedSubscription& wanted) {
  const auto [group, is_new] = world_.groups.join(session, wanted.filter, wanted.options);
  if (is_new) world_.node.router.share(wanted.filter, group.weight());
  world_.shared.stranded().watch(group, session);
  if (world_.consumers != nullptr) world_.consumers->groups_changed(session);
  // Another client may hold it by now; the node decides.
  if (topic::is_exclusive(wanted.filter)) world_.node.exclusive.arrived(session.client_id, wanted.filter);
}

// ---------------------------------------------------------------- new owner

Result<IncomingSession> SessionTransfer::decode(std::string_view snapshot, Now now, WallMillis clock_ahead,
                                                bool staged) {
  IncomingSession incoming{.attributes = snapshot_attributes(snapshot)};
  incoming.session->client_id = snapshot_client_id(snapshot);
  if (incoming.session->client_id.empty())
    return fail(Errc::malformed, "session snapshot without a client id");
  auto subscriptions = restore_session(snapshot, *incoming.session, now, clock_ahead, staged);
  if (!subscriptions) return tl::unexpected<Error>(subscriptions.error());
  apply_attributes(incoming.attributes, *incoming.session);
  incoming.subscriptions = std::move(*subscriptions);
  return incoming;
}

Result<bool> SessionTransfer::import(std::string_view snapshot, Now now, bool newer, WallMillis clock_ahead,
                                     BacklogId backlog) {
  auto staged = staging_.take(snapshot_client_id(snapshot));
  auto incoming = decode(snapshot, now, clock_ahead, staged.has_value());
  if (!incoming) {
    if (staged) staging_.discard(std::move(*staged));
    return tl::unexpected<Error>(incoming.error());
  }
  incoming->staged = std::move(staged);
  const std::string watermarks = incoming->attributes.move.value_or(MoveAttributes()).watermarks;
  ByteReader r(watermarks);
  world_.dispatcher.watermarks().merge(r);
  const bool merges = world_.sessions.find(incoming->session->client_id) != nullptr;
  const bool subscribed = incoming->staged || !incoming->subscriptions.empty();
  Session& session = arrive(std::move(*incoming), Origin::move, newer, backlog, now);
  std::vector<Outgoing> early = expected_.end(session.client_id, watermarks);
  if (!merges) arrivals_.take_early(session, std::move(early));
  return subscribed;
}

Session& SessionTransfer::arrive(IncomingSession incoming, Origin origin, bool newer, BacklogId backlog,
                                 Now now) {
  const std::string client_id = incoming.session->client_id.str();
  bool ids_uncertain = incoming.attributes.packet_ids_uncertain;
  const Session* resident = world_.sessions.find(client_id);
  // Streams are merged by time, so the resident one can stay, and neither has to be loaded whole.
  if (is_stream_lane(client_id)) newer = false;
  const bool in_pages = resident != nullptr && merger_.merges_in_pages(*resident, backlog, newer);
  if (resident != nullptr && !in_pages) backlogs_.unstage(backlog, *incoming.session);
  std::optional<std::string> older;
  if (newer) older = export_snapshot(client_id, now);
  Session* local = world_.sessions.find(client_id);
  incoming.meets_forwarder = leaving_.contains(client_id);
  const bool needs_check = local != nullptr && pause_for_merge(world_, *local, *incoming.session);
  if (in_pages) {
    merger_.begin_paged_merge(*local, incoming, backlog, now);
  } else if (local != nullptr) {
    merger_.merge(*local, incoming, now);
  } else {
    local = &install(incoming, origin, now);
    backlogs_.adopt(backlog, *local);
    if (const RowNumber number = incoming.staged ? incoming.staged->number : 0; number != 0) {
      if (!local->journal) world_.journal.open(*local, number);
      MESHMQ_ASSERT(local->journal->number == number, "queue and subscriptions are staged under one number");
    }
  }
  Session& session = *local;
  arrivals_.begin(session, now);
  // If the session has been here before, its forwarding entry may end once its filters have a subscriber.
  subscribe_all(session, incoming);
  if (older) {
    auto other = decode(*older, now);
    MESHMQ_ASSERT(other, "it was written a moment ago");
    ids_uncertain = ids_uncertain || other->attributes.packet_ids_uncertain;
    other->meets_forwarder = true;
    merger_.merge(session, *other, now);
    subscribe_all(session, *other);
  }
  end_leaving(client_id);
  life_.update_journal(session);
  if (ids_uncertain && session.journal) session.journal->qos2_ids = std::make_unique<Qos2Ids>();
  if (!in_pages) world_.journal.inherit(session);
  world_.journal.unpin(session);
  if (needs_check) world_.checks->check(session, now);
  if (!session.online) {
    life_.leave_will(session);
    world_.sessions.schedule(session);
  }
  return session;
}

void SessionTransfer::subscribe_all(Session& session, const IncomingSession& incoming) {
  const SubscribeToken token = incoming.staged ? incoming.staged->token : world_.next_subscribe_token();
  std::vector<SubscribeFilter> filters;
  add_subscriptions(session, incoming.subscriptions, token, filters);
  if (filters.empty() && !incoming.staged) return world_.node.sessions.adopted(session.client_id);
  adopting_[token] = session.client_id;
  session.arrival->residence.await_routes(token.value);
  world_.node.router.subscribe(token, std::move(filters));
}

void SessionTransfer::add_subscriptions(Session& session, const std::vector<SavedSubscription>& subscriptions,
                                        SubscribeToken token, std::vector<SubscribeFilter>& filters) {
  const auto own = session.arrival->received.filters_before_merge();
  const std::unordered_set<std::string_view> had(own.begin(), own.end());
  // A new lane has no routes until it is committed, but the former owner stops relaying after the adoption.
  const bool may_lack_routes = session.kind == SessionKind::lane;
  for (const SavedSubscription& wanted : subscriptions) {
    // The newer session's own subscription wins.
    if (had.contains(wanted.filter) || session.is_suspended(wanted.filter)) {
      if (may_lack_routes) filters.push_back({wanted.filter, true, false});
      continue;
    }
    world_.journal.subscribe(session, wanted.filter, wanted.options.packed());
    if (topic::is_shared(wanted.filter)) {
      join_group(session, wanted);
      filters.push_back({wanted.filter, false, false});
      continue;
    }
    if (session.journal) session.subscribed_at = world_.dispatcher.recent().end();
    const bool add_route =
        world_.subscriptions.subscribe(session, wanted.filter, wanted.options, token).add_route;
    filters.push_back({wanted.filter, add_route || may_lack_routes, false});
  }
}

}  // namespace meshmq::broker
