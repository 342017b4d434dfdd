#include "broker/transfer/session_transfer.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <string_view>
#include <unordered_set>
#include <utility>

#include "broker/channel/passes.hpp"
#include "broker/channel/subscribe/revoking.hpp"
#include "broker/channel/subscribe/session_checks.hpp"
#include "broker/contract/queues/lane_name.hpp"
#include "broker/journal/journal_replay.hpp"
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

/// While direct messages are held back, hints go ahead of them. Skipping only some would change their order.
bool has_received_directly(const Session& session, const JournalHint& hint) {
  return hint.came_directly && session.arrival && !session.arrival->buffering &&
         session.arrival->residence.covers(*hint.message);
}

/// These IDs cover a move until the session's Residence begins, also if the deduplication window overflows.
/// After the merge of a replica they can include messages that the session has not received.
bool has_received_in_move(const Session& session, const Outgoing& outgoing) {
  return outgoing.message->id() != 0 && session.arrival && !session.arrival->former_owners.is_promoted() &&
         session.arrival->received.ids().contains(outgoing.message->id());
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

// ---------------------------------------------------------------- arriving sessions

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

// ---------------------------------------------------------------- paged backlogs

std::size_t SessionTransfer::move_bytes(std::string_view client_id) {
  constexpr std::size_t row_bytes = 32;
  Session* session = world_.sessions.find(client_id);
  if (session == nullptr || session->expiry_s == 0) return 0;
  std::size_t bytes =
      session->subscription_count() * row_bytes + (session->queue ? session->queue->bytes() : 0);
  if (session->retained_backlog) bytes += session->retained_backlog->size() * row_bytes;
  if (session->journal && session->journal->dedup_window)
    bytes += session->journal->dedup_window->size() * sizeof(DedupId);
  for (const InflightEntry* entry : session->inflight.in_order()) {
    if (entry->outgoing.message) bytes += MessageQueue::bytes_of(*entry->outgoing.message);
  }
  return bytes;
}

bool SessionTransfer::load_queue(std::string_view client_id) {
  Session* session = world_.sessions.find(client_id);
  return session == nullptr || world_.journal.load_all(*session);
}

bool SessionTransfer::load_for_merge(std::string_view client_id, BacklogId backlog, bool newer) {
  const Session* local = world_.sessions.find(client_id);
  if (local == nullptr) return true;
  // A stream recognizes its own records without loading them.
  if (is_stream_lane(client_id) && local->journal) return true;
  Session* staged = backlogs_.find(backlog, client_id);
  const bool staged_is_ready = staged == nullptr || merger_.merges_in_pages(*local, backlog, newer) ||
                               world_.journal.load_all(*staged);
  return load_queue(client_id) && staged_is_ready;
}

bool SessionTransfer::begin_stream(std::string_view client_id, Departure departure, Now now,
                                   std::size_t page_bytes) {
  Session* session = world_.sessions.find(client_id);
  if (session == nullptr || !session->journal || session->expiry_s == 0) return false;
  if (session->journal->stream) return true;
  if (!backlogs_.is_long(*session, page_bytes)) return false;
  if (session->online) {
    closing_.close(*world_.channels.find(session->conn), CloseReason::taken_over,
                   mqtt::ReasonCode::session_taken_over, now);
  }
  // [MQTT-3.1.3-9] The client is back before the delay was over.
  if (departure == Departure::to_client) life_.drop_will(*session);
  world_.journal.begin_stream(*session);
  return true;
}

BacklogTransfer::Step SessionTransfer::next_page(std::string_view client_id, std::string& page,
                                                 std::size_t page_bytes) {
  Session* session = world_.sessions.find(client_id);
  return session == nullptr ? BacklogTransfer::Step::complete
                            : backlogs_.next_page(*session, page, page_bytes);
}

void SessionTransfer::cancel_stream(std::string_view client_id) {
  Session* session = world_.sessions.find(client_id);
  if (session != nullptr && session->journal && session->journal->stream) world_.journal.unpin(*session);
}

void SessionTransfer::page_in(const QueuePage& page, Now now) {
  const SessionJournal::PageResult result = world_.journal.page_in(page, now);
  count_discard(world_.metrics, Discard::unreadable, result.lost);
  if (Session* session = result.session) {
    session->dropped_count += result.lost;
    if (result.lost != 0)
      world_.log.error("{} queued messages of client '{}' are missing from the disk", result.lost,
                       page.client_id);
    world_.sessions.note_fed(*session);
    if (session->online) authorize_queue(world_, *session, now);
    session->online ? world_.delivery.pump(*session, now) : world_.journal.page_out(*session);
  }
  for (const Outgoing& outgoing : result.redispatch)
    world_.node.router.redispatch(outgoing.message, outgoing.group->text());
}

// ---------------------------------------------------------------- restarts

std::vector<SessionSnapshot> SessionTransfer::snapshot_for_shutdown(std::size_t count, Now now) {
  if (!to_snapshot_) {
    arrivals_.release_all_held(now);
    to_snapshot_.emplace();
    for (const Session* session : world_.sessions.sorted()) {
      if (session->expiry_s != 0) to_snapshot_->push_back(session->client_id.str());
    }
    std::reverse(to_snapshot_->begin(), to_snapshot_->end());
  }
  std::vector<SessionSnapshot> result;
  while (!to_snapshot_->empty() && result.size() < count) {
    const std::string client_id = std::move(to_snapshot_->back());
    to_snapshot_->pop_back();
    arrival_over(client_id, now);  // the former owner is unreachable by now
    Session& session = *world_.sessions.find(client_id);
    life_.drop_delegated_will(session);
    if (session.journal) {
      complete_journal(session);
      continue;
    }
    std::string snapshot = offline_snapshot(session, nullptr, now);
    // The only zone needs no name, and without attributes version 0.1 can still read the snapshot.
    if (!world_.config.more_zones.empty() || world_.zones.index_of(*session.zone) != 0 ||
        !session.mountpoint().empty() || session.has_access_state())
      snapshot = with_attributes(snapshot, session);
    result.push_back({client_id, std::move(snapshot)});
  }
  return result;
}

/// Counters and unsent retained messages are written at a clean stop only.
void SessionTransfer::complete_journal(Session& session) {
  if (session.enqueued_count != 0 || session.dropped_count != 0) world_.journal.change_head(session);
  if (session.journal->stream) world_.journal.unpin(session);
  while (session.retained_backlog && session.retained_backlog->next() != nullptr) {
    Outgoing outgoing = session.retained_backlog->pop_front();
    world_.journal.queue(session, outgoing);
  }
}

Result<void> SessionTransfer::restore(std::string_view snapshot, Duration grace, Now now) {
  auto incoming = decode(snapshot, now);
  if (!incoming) return tl::unexpected<Error>(incoming.error());
  if (world_.sessions.find(incoming->session->client_id) != nullptr)
    return fail(Errc::already_exists, "the session already exists");
  Session& session = install(*incoming, Origin::disk, now);
  resume_timers(session, grace, now);
  subscribe_all(session, *incoming);
  return {};
}

IncomingSession SessionTransfer::decode(ReplayedSession& replayed) {
  IncomingSession incoming{std::move(replayed.session), {}, replayed.attributes, replayed.state->zone};
  apply_attributes(incoming.attributes, *incoming.session);
  for (auto& [filter, options] : replayed.subscriptions)
    incoming.subscriptions.push_back({std::move(filter), SubscriptionOptions::unpacked(options)});
  return incoming;
}

void SessionTransfer::restore(std::span<ReplayedSession> sessions, Duration grace, Now now) {
  const SubscribeToken token = world_.next_subscribe_token();
  std::vector<SubscribeFilter> filters;
  for (ReplayedSession& replayed : sessions) {
    IncomingSession incoming = decode(replayed);
    Session& session = install(incoming, Origin::disk, now);
    resume_timers(session, grace, now);
    add_subscriptions(session, incoming.subscriptions, token, filters);
    for (const SubscriptionRef& ref : session.subscriptions) ref.list->route_known(token);
    session.arrival->residence.begin();
    if (grace > Duration(0)) session.inflight.diverge(world_.random.next());
    if (incoming.attributes.packet_ids_uncertain) replayed.state->qos2_ids = std::make_unique<Qos2Ids>();
    world_.journal.reopen(session, std::move(replayed.state), replayed.dedup_ids);
    // A head of version 0.1 gets the zone's name before the numbers can shift.
    if (replayed.head_changed || incoming.attributes.zone.name != session.zone->zone_name)
      world_.journal.change_head(session);
  }
  if (!filters.empty()) world_.node.router.subscribe(token, std::move(filters));
}

void SessionTransfer::begin_journal(RowNumber first) {
  world_.journal.begin(first, world_.config.worker_count);
  for (const Session* session : world_.sessions.sorted())
    life_.update_journal(*world_.sessions.find(session->client_id));
}

/// An offline session has its time of disconnection twice: by the wall clock for the disk, and by the
/// monotonic one for its timers. One is derived from the other, so it does not matter when the pass reaches a
/// session.
void SessionTransfer::time_stepped(const TimeStep& step, Now now) {
  const auto correct = [this, step](Session& session, Now at) {
    if (session.online || session.kind != SessionKind::client || session.disconnected_at == 0) return;
    const WallMillis by_timers = session.detached_at.time_since_epoch().count() + step.offset;
    if (std::abs(by_timers - session.disconnected_at) < 1000) return;
    if (step.from <= session.disconnected_at && session.disconnected_at <= step.until) {
      session.disconnected_at = by_timers;
      if (session.journal) world_.journal.change_head(session);
      return life_.leave_will(session);
    }
    if (step.defers_downtime) return;
    session.detached_at = std::min(at.mono, TimePoint(Duration(session.disconnected_at - step.offset)));
    if (session.queue) session.queue->set_sweep_at(at.mono);
    if (session.moving == Moving::none) resume_timers(session, step.session_grace, at);
  };
  world_.paced.run("adjusting times to the clock", changing_session_pass(world_.sessions, correct), now);
}

void SessionTransfer::resume_timers(Session& session, Duration grace, Now now) {
  const auto age = std::chrono::ceil<std::chrono::seconds>(now.mono + grace - session.detached_at).count();
  const auto not_before = static_cast<std::uint32_t>(std::min<std::int64_t>(age, expiry_never - 1));
  if (grace > Duration(0)) session.expiry_s = std::max(session.expiry_s, not_before);
  if (grace > Duration(0) && session.will)
    session.will->delay_s = std::max(session.will->delay_s, not_before);
  life_.leave_will(session);
  world_.sessions.schedule(session);
}

// ---------------------------------------------------------------- failover

bool SessionTransfer::stage(const std::shared_ptr<const ReplayedSession>& replayed, BacklogId backlog,
                            SubscriptionStaging::Done done) {
  const std::string_view client_id = replayed->session->client_id;
  if (!needs_staging(client_id, replayed->subscriptions.size())) return staging_.in_progress(client_id);
  auto read = [replayed, next = std::size_t{0}](Budget& budget,
                                                const Cursor<SavedSubscription>::Visit& visit) mutable {
    for (; next < replayed->subscriptions.size() && !budget.exhausted(); budget.spend(1)) {
      const auto& [filter, options] = replayed->subscriptions[next++];
      visit({filter, SubscriptionOptions::unpacked(options)});
    }
    return next == replayed->subscriptions.size();
  };
  const Config& zone = world_.zones.resolve(replayed->attributes.zone, replayed->state->zone);
  staging_.begin(std::string(client_id), {std::move(read)}, future_number(client_id, zone, backlog),
                 std::move(done));
  return true;
}

void SessionTransfer::promote_replica(ReplayedSession& replayed, bool newer, Now now, BacklogId backlog) {
  replayed.session->inflight.diverge(world_.random.next());
  replayed.attributes.packet_ids_uncertain = true;
  auto staged = staging_.take(replayed.session->client_id);
  if (staged)
    std::erase_if(replayed.subscriptions, [](const auto& one) { return !topic::is_exclusive(one.first); });
  IncomingSession incoming = decode(replayed);
  incoming.staged = std::move(staged);
  // No forwarding entry catches what was accepted earlier.
  arrivals_.drop_cutover(arrive(std::move(incoming), Origin::replica, newer, backlog, now));
}

void SessionTransfer::follow(const JournalHint& hint, Now now, HintNumber number) {
  world_.dispatcher.watermarks().observe(*hint.message);
  const bool for_this_node = hint.node == world_.config.node_name;
  world_.dispatcher.for_each_copy(hint.message, [&](Session& session, Outgoing outgoing) {
    // A record has one lane, wherever that is now.
    const bool resides =
        hint.for_residents && ((for_this_node && session.journal) || session.kind == SessionKind::lane);
    const bool meant = resides || (session.arrival && session.arrival->former_owners.was_at(hint.node));
    const bool was_received = !resides && has_received_directly(session, hint);
    if (was_received || (session.arrival && session.arrival->offered.contains(number))) {
      world_.log.mark(was_received ? marks::hint_skipped_as_received : marks::hint_skipped_by_number);
      world_.journal.wait_for_original_commit();
    } else if (meant) {
      if (!resides) world_.log.mark(marks::hint_follows_session);
      take_hint(session, std::move(outgoing), now);
    }
    if (number.outbox == 0) return;
    // The other sessions of the hint's own node have received it on the link, and must not take it after a
    // move.
    if ((meant || for_this_node) && session.journal && session.moving != Moving::leaving) {
      if (!meant) world_.log.mark(marks::resident_skips_replay);
      arrivals_.note_offered(session, number, now);
    } else if (session.arrival) {
      session.arrival->offered.interrupt(number.outbox);
    }
  });
}

void SessionTransfer::take_hint(Session& session, Outgoing outgoing, Now now) {
  const mqtt::Message& message = *outgoing.message;
  if (outgoing.qos == mqtt::QoS::at_most_once) return;
  if (const CutPtr created = session.creation_cut(); created && created->covers(message)) return;
  if (arrivals_.predates_subscriptions(session, message)) return;
  if (session.arrival && session.arrival->received.ids().contains(downgraded_id(message))) return;
  if (outgoing.combined == Combined::all) outgoing.combined = Combined::without_qos0;
  if (session.moving == Moving::leaving) {
    relay_and_keep(session, outgoing);
  } else if (has_received_in_move(session, outgoing)) {
    world_.journal.wait_for_original_commit();
  } else if (session.journal) {
    arrivals_.take_hint(session, std::move(outgoing), now);
  }
}

Jobs::Step SessionTransfer::discard_restored(RowNumber first_row) {
  return changing_session_pass(world_.sessions, [this, first_row](Session& session, Now now) {
    if (!session.journal || session.journal->number >= first_row) return;
    if (session.attached_here && first_row != all_rows) return;
    life_.drop_will(session);
    // Shared groups get back only what the replica lacks.
    for (InflightEntry* entry : session.inflight.in_order()) entry->outgoing.group = {};
    if (session.queue)
      (void)session.queue->take_if(
          [&](const Outgoing& outgoing) { return outgoing.group && outgoing.row < first_row; });
    world_.journal.abandon_paged(session, first_row);
    life_.end(session, SessionEnd::failed_over, now);
  });
}

}  // namespace meshmq::broker
