#include "sim/combined/excuses.hpp"

namespace meshmq::sim {

namespace {

/// Within this time of a delivery, its acknowledgement is on the disks.
constexpr Micros commit_time = 1_s;
/// For this time after a session has arrived, its former node still relays messages.
constexpr Micros relay_time = 300_ms;
constexpr unsigned unreachable = Outage::down | Outage::partition | Outage::disk_stall;

}  // namespace

Span Excuses::transit(const Delivery& delivery) const {
  const Ledger::Entry& entry = ledger_.entries()[delivery.message];
  return {entry.published_at, std::max(delivery.at, entry.last_sent_at)};
}

unsigned Excuses::splits() const {
  return Outage::disk_stall | Outage::slow_link | (plan_.config.pauses_minority() ? 0U : Outage::partition);
}

bool Excuses::had_two_sessions(const std::string& client_id, Span when) const {
  if (plan_.config.pauses_minority()) return false;
  return std::ranges::any_of(history_.session(client_id).doubled, [&](Span doubled) {
    // The failover of a single node is no reason for a second session.
    return doubled.widened(commit_time, relay_time).overlaps(when) &&
           (history_.any(splits(), doubled) || plan_.config.session_copies == 0 ||
            failed_with_replica(client_id, doubled));
  });
}

/// Any other node can be the replica node, because a failed one is replaced.
bool Excuses::failed_with_replica(const std::string& client_id, Span when) const {
  if (plan_.config.session_copies == 0) return false;
  when.end += commit_time;
  return history_.any(unreachable, when, [&](const Outage& one) {
    return history_.any(unreachable | Outage::disk_full, when, [&](const Outage& other) {
      const bool together = one.span.overlaps(other.span) &&
                            (one.node != other.node || !one.peer.empty() || !other.peer.empty());
      const SessionHistory& session = history_.session(client_id);
      return together && ((one.kind | other.kind) & Outage::down) != 0 &&
             (session.was_on(one.node, when) || session.was_on(one.peer, when));
    });
  });
}

bool Excuses::move_was_interrupted(const std::string& client_id, Span when) const {
  return std::ranges::any_of(history_.session(client_id).moves, [&](Span move) {
    move.end += relay_time;
    const auto begins = [&](const Outage& outage) { return move.contains(outage.span.begin); };
    return move.overlaps(when) && (history_.any(splits(), move) || history_.any(Outage::crash, move, begins));
  });
}

bool Excuses::failed_with_buffer(const Ledger::Entry& entry, Span when) const {
  return history_.any(Outage::down, when, [&](const Outage& failure) {
    const auto is_another = [&](const Outage& other) { return &other != &failure; };
    return entry.sent_to.contains(failure.node) &&
           history_.any(unreachable, {when.begin, failure.span.end}, is_another);
  });
}

/// They are merged by time when one node restarts or fails over, if all parts come soon.
bool Excuses::buffers_are_not_merged(Span when) const {
  return history_.any(splits(), when) || history_.any(unreachable, when, [&](const Outage& one) {
    return plan_.clocks ||
           history_.any(Outage::down, one.span, [&](const Outage& other) { return &other != &one; });
  });
}

Excuse Excuses::of_sessions(const Delivery& delivery) const {
  const Ledger::Entry& entry = ledger_.entries()[delivery.message];
  if (const Excuse excuse = for_undone_change(delivery.session, transit(delivery)); !excuse.empty())
    return excuse;
  // The publisher's session matters only for what it sends again.
  if (!entry.retransmitted) return {};
  return for_undone_change(entry.publication.publisher, {entry.published_at, entry.last_sent_at});
}

Excuse Excuses::for_duplicate(const Delivery& delivery) const {
  const Ledger::Entry& entry = ledger_.entries()[delivery.message];
  const Span when = transit(delivery).widened(0, commit_time);
  if (delivery.shared && history_.any(unreachable | Outage::slow_link, when))
    return "a shared subscription loses a node or link";
  if (entry.publication.delay_s != 0 && history_.any(unreachable, when))
    return "a delayed message falls due in a failure";
  const auto of_publisher = [&](const Outage& outage) { return entry.sent_to.contains(outage.node); };
  if (entry.retransmitted && plan_.republishing && plan_.delaying &&
      history_.any(Outage::disk_full, when, of_publisher))
    return "a rule republishes to $delayed/ on a full disk";
  if (entry.sent_to.size() > 1 && history_.any(Outage::disk_stall | Outage::disk_full, when, of_publisher) &&
      history_.any(Outage::down, {when.begin}, of_publisher))
    return "a publisher leaves a slow disk, whose node fails";
  return of_sessions(delivery);
}

Excuse Excuses::for_overtaking(const Delivery& delivery, MessageId later) const {
  const Ledger::Entry& entry = ledger_.entries()[delivery.message];
  const Span when = transit(delivery);
  if (entry.published_at < delivery.subscribed_at && history_.any(Outage::any, when))
    return "published before the subscription";
  const bool droppable = delivery.small_queue || entry.publication.expiry_s != mqtt::no_message_expiry;
  if (droppable && history_.any(unreachable, when)) return "an evicted or expired message returns";
  const bool switched = entry.sent_to.size() > 1 || entry.sent_to != ledger_.entries()[later].sent_to;
  if (switched && buffers_are_not_merged(when))
    return "a publisher switches nodes while messages are buffered";
  if (failed_with_buffer(entry, when)) return "a node fails before it has delivered its buffer";
  if (move_was_interrupted(delivery.session, when)) return "a failure in the middle of a move";
  return of_sessions(delivery);
}

Excuse Excuses::for_new_session(const std::string& client_id, Span connecting) const {
  if (plan_.config.pauses_minority() || plan_.nodes == 1) return {};
  const unsigned kinds = splits() | (plan_.config.session_copies == 0 ? Outage::down : 0);
  const bool excused = history_.any(kinds, connecting) || failed_with_replica(client_id, connecting);
  return excused ? "the first session is unreachable" : "";
}

Excuse Excuses::for_undone_change(const std::string& client_id, Span since) const {
  if (had_two_sessions(client_id, since)) return "a client has two sessions";
  return failed_with_replica(client_id, since) ? "a node and its replica node fail together" : "";
}

}  // namespace meshmq::sim
