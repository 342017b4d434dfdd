// Failover: sessions from a promoted replica, and the hints that follow them.

#include <algorithm>
#include <utility>

#include "broker/channel/session_acl.hpp"
#include "broker/journal/journal_replay.hpp"
#include "broker/transfer/session_transfer.hpp"

namespace meshmq::broker {

void SessionTransfer::promote_replica(ReplayedSession& replayed, bool newer, Now now, BacklogId backlog) {
  replayed.session->inflight.diverge(world_.random.next());
  replayed.attributes.packet_ids_uncertain = true;
  // No forwarding entry catches what was accepted earlier.
  arrive(decode(replayed), Origin::replica, newer, backlog, now).arrived_at = 0;
}

SessionTransfer::Unwanted SessionTransfer::strip_if_same_session(Session& session, Session& other,
                                                                 std::vector<SavedSubscription>& of_other) {
  // Creation times are adjusted to the clock of each node that they pass.
  constexpr WallMillis same_moment = 50;
  const bool same_origin = other.created_at >= session.created_at - same_moment &&
                           other.created_at <= session.created_at + same_moment;
  const bool has_gone_on = !session.arrival || !session.arrival->former_owners.is_dormant();
  if (!same_origin || !has_gone_on || !other.arrival->former_owners.is_dormant()) return {};
  of_other.clear();
  MessageIds dispatched;
  // A session that was promoted here does not know since when it receives what this worker dispatches.
  const bool promoted =
      session.arrival && session.arrival->former_owners.is_promoted() && session.arrived_at == 0;
  // A session that replaces its duplicate has received none of it.
  const bool is_new_here = promoted || leaving_.contains(session.client_id);
  const WallMillis here_since =
      std::max(session.arrived_at + 1, session.arrival ? session.arrival->installed_at : 0);
  world_.dispatcher.recent().since(is_new_here ? session.subscribed_at : here_since, session.arrived_at,
                                   [&](std::uint64_t id, mqtt::QoS) { dispatched.insert(id); });
  Unwanted is_needless = [this, dispatched](Session& heir, Outgoing outgoing) {
    if (outgoing.group) return false;
    if (outgoing.qos == mqtt::QoS::at_most_once || dispatched.contains(outgoing.message->id())) return true;
    return !world_.dispatcher.reconsider(heir, outgoing) || outgoing.qos == mqtt::QoS::at_most_once;
  };
  if (other.queue)
    (void)other.queue->take_if([&](const Outgoing& queued) { return is_needless(session, queued); });
  // The duplicate has sent nothing, so its ids must not count as delivered.
  const FormerOwners former_owners = std::exchange(*other.arrival, {}).former_owners;
  if (!session.arrival) session.arrival = std::make_unique<Arrival>();
  // A session that has moved may be the older one, and lack the hints for its duplicate's former owners.
  if (!session.arrival->former_owners.empty()) other.arrival->former_owners = former_owners;
  // The duplicate's forwarding entry may relay more; merge() only knows what came since the last SUBSCRIBE.
  world_.dispatcher.recent().since(session.subscribed_at, 0,
                                   [&](std::uint64_t id, mqtt::QoS) { dispatched.erase(id); });
  session.arrival->received.ids().merge(dispatched);
  return is_needless;
}

bool SessionTransfer::predates_subscriptions(Session& session, const mqtt::Message& message) const {
  if (!session.arrival || session.arrival->new_subscriptions.empty()) return false;
  const WallMillis latest = message.created_at() + transit_max_ms;  // allows for clock error
  bool predates = true;
  world_.subscriptions.match(message.topic(), [&](SubscriberList& list) {
    if (predates && SubscriptionTable::find(session, list) != nullptr)
      predates = session.arrival->new_subscriptions.made_after(SubscriptionTable::filter_of(list), latest);
  });
  return predates;
}

void SessionTransfer::follow(const JournalHint& late, Now now) {
  const bool for_all = late.for_residents && late.node == world_.config.node_name;
  world_.dispatcher.for_each_copy(late.message, [&](Session& session, Outgoing outgoing) {
    // A lane that was created again stands in for the one that was lost.
    const bool succeeds = is_lane(session.client_id) && late.message->created_at() < session.created_at;
    const bool meant = succeeds || (for_all && session.journal) ||
                       (session.arrival && session.arrival->former_owners.was_at(late.node));
    if (!meant || outgoing.qos == mqtt::QoS::at_most_once) return;
    if (!succeeds && late.message->created_at() < session.created_at - transit_max_ms) return;
    if (predates_subscriptions(session, *late.message)) return;
    if (session.arrival && session.arrival->received.ids().contains(downgraded_id(*late.message))) return;
    if (session.moving == Moving::leaving) {
      world_.node.sessions.relay(session.client_id, outgoing);
      keep(session, std::move(outgoing));
    } else if (session.journal) {
      // During a move, a hint would overtake older messages that are still being relayed.
      const bool holds = session.arrival && (session.arrival->buffering || holding_.restored);
      if (!holds || !hold(session, outgoing, now))
        world_.delivery.deliver_late(session, std::move(outgoing), now);
    }
  });
}

void SessionTransfer::discard_restored(RowNumber first_row, Now now) {
  for (const Session* listed : world_.sessions.sorted()) {
    if (!listed->journal || listed->journal->number >= first_row || listed->connected_at != 0) continue;
    Session& session = *world_.sessions.find(listed->client_id);
    life_.drop_will(session);
    // Shared groups get back only what the replica lacks.
    for (InflightEntry* entry : session.inflight.in_order()) entry->outgoing.group = {};
    if (session.queue)
      (void)session.queue->take_if(
          [&](const Outgoing& outgoing) { return outgoing.group && outgoing.row < first_row; });
    world_.journal.abandon_paged(session, first_row);
    life_.end(session, SessionEnd::discarded, now);
  }
}

}  // namespace meshmq::broker
