// Failover: sessions from a promoted replica, and the hints that follow them.

#include <algorithm>
#include <utility>

#include "broker/journal/journal_replay.hpp"
#include "broker/transfer/session_transfer.hpp"

namespace meshmq::broker {

void SessionTransfer::promote_replica(ReplayedSession& replayed, bool newer, Now now, BacklogId backlog) {
  replayed.session->inflight.diverge(world_.random.next());
  replayed.attributes.packet_ids_uncertain = true;
  // No forwarding entry catches what was accepted earlier.
  arrivals_.drop_cutover(arrive(decode(replayed), Origin::replica, newer, backlog, now));
}

void SessionTransfer::follow(const JournalHint& late, Now now) {
  world_.dispatcher.watermarks().observe(*late.message);
  const bool for_all = late.for_residents && late.node == world_.config.node_name;
  world_.dispatcher.for_each_copy(late.message, [&](Session& session, Outgoing outgoing) {
    // A record has one lane, wherever that is now.
    const bool resides =
        (for_all && session.journal) || (late.for_residents && session.kind == SessionKind::lane);
    const bool meant = resides || (session.arrival && session.arrival->former_owners.was_at(late.node));
    if (!meant || outgoing.qos == mqtt::QoS::at_most_once) return;
    if (const CutPtr created = session.creation_cut(); created && created->covers(*late.message)) return;
    if (arrivals_.predates_subscriptions(session, *late.message)) return;
    if (session.arrival && session.arrival->received.ids().contains(downgraded_id(*late.message))) return;
    if (session.moving == Moving::leaving) {
      world_.node.sessions.relay(session.client_id, outgoing);
      keep(session, std::move(outgoing));
    } else if (session.journal) {
      arrivals_.take_hint(session, std::move(outgoing), now);
    }
  });
}

void SessionTransfer::discard_restored(RowNumber first_row, Now now) {
  for (const Session* listed : world_.sessions.sorted()) {
    if (!listed->journal || listed->journal->number >= first_row) continue;
    if (listed->attached_here && first_row != all_rows) continue;
    Session& session = *world_.sessions.find(listed->client_id);
    life_.drop_will(session);
    // Shared groups get back only what the replica lacks.
    for (InflightEntry* entry : session.inflight.in_order()) entry->outgoing.group = {};
    if (session.queue)
      (void)session.queue->take_if(
          [&](const Outgoing& outgoing) { return outgoing.group && outgoing.row < first_row; });
    world_.journal.abandon_paged(session, first_row);
    life_.end(session, SessionEnd::failed_over, now);
  }
}

}  // namespace meshmq::broker
