// Failover: sessions from a promoted replica, and the hints that follow them.

#include <algorithm>
#include <utility>

#include "broker/channel/passes.hpp"
#include "broker/journal/journal_replay.hpp"
#include "broker/transfer/session_transfer.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

namespace {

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
