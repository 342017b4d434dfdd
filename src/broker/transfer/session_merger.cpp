#include "broker/transfer/session_merger.hpp"

#include <algorithm>
#include <utility>

#include "broker/channel/subscribe/judge.hpp"
#include "broker/channel/subscribe/session_acl.hpp"
#include "broker/session/older_nodes.hpp"
#include "broker/transfer/recent_matches.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

namespace {

bool is_same_session(const Session& a, const Session& b) {
  return a.id != 0 && b.id != 0 ? a.id == b.id : OlderNodes::is_same_creation(a.created_at, b.created_at);
}

/// From the window and the resident queue. Returns the number of messages.
template <class Which>
std::size_t remove_messages(Session& session, const Which& which) {
  std::size_t count = session.queue ? session.queue->take_if(which).size() : 0;
  for (InflightEntry* entry : session.inflight.in_order()) {
    if (!which(entry->outgoing)) continue;
    count += entry->outgoing.message ? 1 : 0;
    session.inflight.remove(*entry);
  }
  return count;
}

/// A merge drops messages of QoS 0, but those of a stream are committed history.
void raise_qos_for_stream(const Session& session, Outgoing& outgoing) {
  if (is_stream_lane(session.client_id)) outgoing.qos = mqtt::QoS::at_least_once;
}

void strip_suspension(Session& other) {
  if (other.extras) other.extras->suspension.reset();
  other.access.apply(AccessEvent::revocation_ended);
}

void strip_subscriptions(IncomingSession& incoming) {
  incoming.subscriptions.clear();
  strip_suspension(*incoming.session);
}

bool is_subscribed(World& world, Session& session, std::string_view filter) {
  return topic::is_shared(filter) ? world.groups.contains(session, filter)
                                  : world.subscriptions.contains(session, filter);
}

MessageIds waiting_group_messages(Session& session) {
  MessageIds ids;
  const auto note = [&](const Outgoing& outgoing) {
    if (outgoing.group && outgoing.message->id() != 0) ids.insert(received_id(outgoing));
  };
  for (const InflightEntry* entry : session.inflight.in_order()) note(entry->outgoing);
  if (session.queue) session.queue->for_each(note);
  return ids;
}

/// Where both have a filter, the state in `session` wins.
void merge_access_state(World& world, Session& session, const Session& other) {
  if (other.access.has_pending_revocation()) session.access.apply(AccessEvent::revocation_deferred);
  if (other.access.has_lost_subscription()) session.access.apply(AccessEvent::subscription_lost);
  if (other.suspension() == nullptr) return;
  for (const auto& [filter, options] : other.suspension()->filters) {
    if (!is_subscribed(world, session, filter))
      world.sessions.add_suspended(session, filter, options, other.suspension()->since);
  }
}

}  // namespace

std::uint64_t IncomingSession::fingerprint() const {
  if (session->id == 0 || session->connected_at == 0) return 0;
  const std::size_t count = subscriptions.size() + (staged ? staged->placeholder->subscription_count() : 0);
  return hash_mix(hash_mix(session->connection_id(), static_cast<std::uint64_t>(session->connected_at)),
                  count);
}

void SessionMerger::merge(Session& session, IncomingSession& incoming, Now now) {
  const Unwanted redundant = strip_redundant(session, incoming);
  strip_unwanted(session, incoming, now);
  strip_if_other_identity(session, incoming);
  merge_state(session, *incoming.session, now);
  merge_messages(session, incoming, redundant, true, now);
}

SessionMerger::Unwanted SessionMerger::strip_redundant(Session& session, IncomingSession& incoming) {
  const auto has_ended = [&](const SavedSubscription& one) {
    return !is_subscribed(world_, session, one.filter) && !session.is_suspended(one.filter);
  };
  const bool is_predecessor =
      session.arrival && session.arrival->predecessors.contains(incoming.fingerprint());
  const bool any_ended = is_predecessor && std::erase_if(incoming.subscriptions, has_ended) != 0;
  if (any_ended) world_.log.mark(marks::unsubscribe_survives_merge);
  return [this, any_ended, of_groups = waiting_group_messages(session)](Session& merged, Outgoing outgoing) {
    if (outgoing.group) return of_groups.contains(received_id(outgoing));
    return any_ended && merged.suspended_count() == 0 && !world_.dispatcher.reconsider(merged, outgoing);
  };
}

SessionMerger::Unwanted SessionMerger::strip_unwanted(Session& session, IncomingSession& incoming, Now now) {
  Session& other = *incoming.session;
  const bool expired = other.disconnected_at != 0 && other.has_expired(now.mono);
  if (!expired || is_same_session(session, other)) return strip_if_same_session(session, incoming);
  // The messages of shared groups do not expire with a member.
  const auto is_its_own = [](const Outgoing& outgoing) { return !outgoing.group; };
  strip_subscriptions(incoming);
  count_discard(world_.metrics, Discard::session_ended, remove_messages(other, is_its_own));
  *other.arrival = {};
  return [this, is_its_own](Session&, const Outgoing& outgoing) {
    if (is_its_own(outgoing)) count_discard(world_.metrics, Discard::session_ended);
    return is_its_own(outgoing);
  };
}

SessionMerger::Unwanted SessionMerger::strip_if_same_session(Session& session, IncomingSession& incoming) {
  Session& other = *incoming.session;
  const bool is_its_replica =
      is_same_session(session, other) && session.branch == other.branch && other.is_dormant();
  if (!is_its_replica || session.is_dormant()) return {};
  strip_subscriptions(incoming);
  MessageIds dispatched;
  // A session that was promoted here does not know since when it receives what this worker dispatches.
  const bool promoted =
      session.arrival && session.arrival->former_owners.is_promoted() && !session.arrival->cutover;
  // A session that replaces its duplicate has received none of it.
  const bool is_new_here = promoted || incoming.meets_forwarder;
  const RecentMessages& recent = world_.dispatcher.recent();
  recent.since(is_new_here ? session.subscribed_at : session.installed_at, session.cutover(),
               [&](const RecentMessages::Entry& entry) { dispatched.insert(entry.id); });
  Unwanted is_needless = [this, dispatched](Session& heir, Outgoing outgoing) {
    if (outgoing.group) return false;
    // A stream keeps its history whatever the QoS.
    if (is_stream_lane(heir.client_id)) return dispatched.contains(outgoing.message->id());
    if (outgoing.qos == mqtt::QoS::at_most_once || dispatched.contains(outgoing.message->id())) return true;
    return !world_.dispatcher.reconsider(heir, outgoing) || outgoing.qos == mqtt::QoS::at_most_once;
  };
  if (other.queue)
    (void)other.queue->take_if([&](const Outgoing& queued) { return is_needless(session, queued); });
  // The duplicate has sent nothing, so its ids must not count as delivered.
  const FormerOwners former_owners = std::exchange(*other.arrival, {}).former_owners;
  // After a promotion, a message may exist only as a hint for one of the duplicate's former owners.
  other.arrival->former_owners = former_owners;
  if (!session.arrival) session.arrival = std::make_unique<Arrival>();
  // The duplicate's forwarding entry may relay more; merge() only knows what came since the last SUBSCRIBE.
  recent.since(session.subscribed_at, nullptr,
               [&](const RecentMessages::Entry& entry) { dispatched.erase(entry.id); });
  session.arrival->received.ids().merge(dispatched);
  return is_needless;
}

bool SessionMerger::strip_if_other_identity(Session& session, IncomingSession& incoming) {
  Session& other = *incoming.session;
  std::vector<SavedSubscription>& of_other = incoming.subscriptions;
  const auto is_outside = [&](const SavedSubscription& one) {
    return !is_below_mountpoint(one.filter, session.mountpoint());
  };
  // Version 0.1 stored no zone names.
  const std::string& zone = incoming.attributes.zone.name;
  const bool same_zone = zone.empty() || session.zone->zone_name.empty() || zone == session.zone->zone_name;
  const bool same_mountpoint =
      !session.knows_mountpoint() || !other.knows_mountpoint() || session.mountpoint() == other.mountpoint();
  const bool same = session.username.view() == other.username.view() && same_zone && same_mountpoint &&
                    std::none_of(of_other.begin(), of_other.end(), is_outside);
  if (same || !session.zone->reauthorize_sessions) return false;
  strip_suspension(other);
  Judge judge(world_, session);
  std::erase_if(of_other, [&](const SavedSubscription& one) {
    return !session.online || !permits(judge.subscription(one.filter, one.options.qos()));
  });
  const auto denied = [&](const Outgoing& outgoing) {
    return outgoing.message && !permits(judge.message(outgoing));
  };
  count_discard(world_.metrics, Discard::other_identity, remove_messages(other, denied));
  return true;
}

void SessionMerger::merge_state(Session& session, Session& other, Now now) {
  merge_access_state(world_, session, other);
  session.moving == Moving::arriving ? arrivals_.drain(session, now) : arrivals_.release_held(session, now);
  if (!session.arrival) session.arrival = std::make_unique<Arrival>();
  Arrival& arrival = *session.arrival;
  remember_waiting(session, mqtt::QoS::at_least_once);
  for (const DedupId inherited_id : arrival.inherited) arrival.received.ids().insert(inherited_id.id);
  for (const DedupId inherited_id : other.arrival->inherited) {
    other.arrival->received.ids().insert(inherited_id.id);
    arrival.inherited.push_back(inherited_id);
  }
  if (session.is_dormant() && !other.is_dormant()) session.branch = other.branch;
  arrival.former_owners.unite(other.arrival->former_owners);
  note_delivered(session, arrival.received.before_merge());
  session.moving = Moving::arriving;
  arrival.residence = {};
  arrival.buffering = true;
  arrival.relaying = true;
  if (!is_same_session(session, other)) {
    arrival.created_after = nullptr;
    if (session.journal) session.journal->created_after.reset();
    // Either id would be right. The older session is more likely to have further replicas.
    if (other.created_at < session.created_at) session.id = other.id;
  }
  session.created_at = std::min(session.created_at, other.created_at);
  session.enqueued_count += other.enqueued_count;
  session.dropped_count += other.dropped_count;
}

void SessionMerger::merge_messages(Session& session, IncomingSession& incoming, const Unwanted& redundant,
                                   bool complete, Now now) {
  Session& other = *incoming.session;
  Arrival& arrival = *session.arrival;
  arrival.offered.intersect(incoming.attributes.offered);
  const bool durable = session.journal || !arrival.former_owners.empty();
  std::vector<Outgoing> waiting;
  for (InflightEntry* entry : other.inflight.in_order()) {
    if (entry->state != InflightState::awaiting_pubcomp) waiting.push_back(std::move(entry->outgoing));
    if (durable && entry->state != InflightState::awaiting_puback)
      world_.delivery.release(session, entry->packet_id, now);
  }
  while (other.has_waiting()) waiting.push_back(other.queue->pop());
  MessageIds got = other.arrival->received.ids();
  for (const Outgoing& outgoing : waiting) got.erase(outgoing.message->id());
  arrival.received.by_merged().ids.merge(got);
  for (const SavedSubscription& subscription : incoming.subscriptions) {
    arrival.new_subscriptions.erase(subscription.filter);
    if (!topic::is_shared(subscription.filter))
      arrival.received.by_merged().filters.push_back(subscription.filter);
  }
  if (!session.online && complete) drop_delivered_by_merged(session);
  SiblingCopies siblings;
  for (Outgoing& outgoing : waiting) {
    if (redundant(session, outgoing)) continue;
    raise_qos_for_stream(session, outgoing);
    // A direct copy may be buffered, and then is not marked as seen yet.
    const bool is_new = arrival.received.insert_indirect(outgoing);
    inherit(session, std::move(outgoing), is_new, siblings, now);
  }
}

void SessionMerger::inherit(Session& session, Outgoing outgoing, bool is_new, SiblingCopies& siblings,
                            Now now) {
  if (!siblings.contains(outgoing) && (!is_new || world_.journal.is_repetition(session, outgoing))) return;
  siblings.accepted(outgoing);
  world_.delivery.deliver_late(session, std::move(outgoing), now);
}

void SessionMerger::note_delivered(const Session& session, Delivered& delivered) const {
  // The ids of an earlier merge apply only to the filters of that time.
  if (session.journal) delivered.ids.clear();
  // Thousands of sessions merge at once, so each keeps only the ids that it may have received.
  const auto groups = shared_subscriptions(session);
  const RecentMatches matches(session);
  world_.dispatcher.recent().since(session.subscribed_at, session.cutover(), [&](const auto& entry) {
    if (!groups.empty() || matches.contains(entry)) delivered.ids.insert(entry.id);
  });
  delivered.filters.clear();
  for (const SubscriptionRef& ref : session.subscriptions) {
    delivered.filters.emplace_back(SubscriptionTable::filter_of(*ref.list));
  }
  for (const SavedSubscription& group : groups) delivered.filters.push_back(group.filter);
}

void SessionMerger::drop_delivered_by_merged(Session& session) {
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

// ---------------------------------------------------------------- long queues

bool SessionMerger::merges_in_pages(const Session& local, BacklogId backlog, bool newer) {
  const Session* staged = backlogs_.find(backlog, local.client_id);
  return !newer && local.journal && staged != nullptr && staged->journal && !staged->journal->pinned;
}

void SessionMerger::begin_paged_merge(Session& session, IncomingSession& incoming, BacklogId backlog,
                                      Now now) {
  Session& other = *incoming.session;
  while (other.has_waiting()) backlogs_.stage(backlog, session.client_id, other.queue->pop());
  PagedMerge merging{backlog, session.serial, session.connected_at};
  if (session.arrival) merging.delivered_earlier = session.arrival->received.by_merged().ids;
  merging.redundant = strip_redundant(session, incoming);
  merging.needless = strip_unwanted(session, incoming, now);
  merging.other_identity = strip_if_other_identity(session, incoming);
  merge_state(session, other, now);
  merge_messages(session, incoming, merging.redundant, false, now);
  if (session.queue) {
    session.queue->for_each([&](const Outgoing& queued) {
      if (session.arrival->received.delivered_by_merged(queued)) merging.suspects.push_back(queued);
    });
  }
  merging_[session.client_id.str()] = std::move(merging);
}

bool SessionMerger::continue_merge(std::string_view client_id, Now now) {
  const auto it = merging_.find(client_id);
  if (it == merging_.end()) return true;
  PagedMerge& merging = it->second;
  Session* session = world_.sessions.find(client_id);
  Session* staged = backlogs_.find(merging.backlog, client_id);
  if (staged != nullptr && session != nullptr && session->serial == merging.serial && session->arrival) {
    while (staged->queue->peek() != nullptr) {
      Outgoing outgoing = staged->queue->pop();
      world_.journal.drop(*staged, outgoing);
      outgoing.row = 0;
      merge_paged_message(*session, merging, std::move(outgoing), now);
    }
    if (staged->has_paged()) {
      world_.journal.read_ahead(*staged);
      return false;
    }
    end_paged_merge(*session, merging);
  }
  backlogs_.discard(merging.backlog, client_id);
  merging_.erase(it);
  return true;
}

void SessionMerger::merge_paged_message(Session& session, PagedMerge& merging, Outgoing outgoing, Now now) {
  if (merging.needless && merging.needless(session, outgoing)) return;
  if (merging.redundant(session, outgoing)) return;
  // Another user may have resumed the session since the merge began.
  const bool authorize = session.zone->reauthorize_sessions &&
                         (merging.other_identity || session.connected_at != merging.connected_at);
  if (authorize && !permits(Judge(world_, session).message(outgoing)))
    return count_discard(world_.metrics, Discard::other_identity);
  Arrival& arrival = *session.arrival;
  const std::uint64_t id = outgoing.message->id();
  if (!merging.delivered_earlier.contains(id)) arrival.received.by_merged().ids.erase(id);
  raise_qos_for_stream(session, outgoing);
  if (arrival.received.delivered_before_merge(outgoing)) return;
  // Beyond this many ids, only the journal's deduplication window catches later copies.
  const bool is_new = arrivals_.has_room_for_id(session, world_.config.dedup.arrival_ids)
                          ? arrival.received.insert(outgoing)
                          : !arrival.received.contains(outgoing);
  if (session.online && session.access.has_lost_subscription()) world_.sessions.request_check(session);
  inherit(session, std::move(outgoing), is_new, merging.siblings, now);
}

void SessionMerger::end_paged_merge(Session& session, const PagedMerge& merging) {
  world_.journal.inherit(session);
  if (session.online) return;
  drop_delivered_by_merged(session);
  for (const Outgoing& suspect : merging.suspects) {
    if (!session.has_paged() || !session.arrival->received.delivered_by_merged(suspect)) continue;
    if (const auto entry = session.queue->take_paged(suspect.row))
      world_.journal.discard(session, {*entry}, false);
  }
}

}  // namespace meshmq::broker
