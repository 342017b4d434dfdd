#include "sim/combined/excuses.hpp"

#include "broker/contract/queues/lane_name.hpp"

namespace meshmq::sim {

namespace {

/// Within this time of a delivery, its acknowledgement is on the disks.
constexpr Micros commit_time = 400_ms;
/// For this time after a session has arrived, its former node still relays messages.
constexpr Micros relay_time = 300_ms;
/// And for this time, other nodes may still route to the former node.
constexpr Micros forwarding_time = 1_s;
/// The former node relays such stragglers for this time.
constexpr Micros tail_time = 5_s;
/// A write that a full disk has refused is repeated after this time.
constexpr Micros write_retry_time = 1_s;
/// A member keeps the row of a message for this time after giving it back to its group.
constexpr Micros give_back_time = 1_s;
/// A rule's copy of a message can wait this long for the simulated hook server to recover.
constexpr Micros hook_retry_time = 2_s;
constexpr Excuse two_sessions = "a client has two sessions";
constexpr unsigned unreachable = Outage::down | Outage::partition | Outage::disk_stall;

/// From the first transmission until the cluster has taken the last one.
Span acceptance_of(const Ledger::Entry& entry) {
  return {entry.published_at,
          std::max({entry.published_at, entry.last_sent_at, entry.acknowledged_at}) + relay_time};
}

/// A failure in this time routes a QoS 2 message again. Its retransmission is acknowledged at once, while the
/// first attempt can wait for cluster.forward_ack_wait.
Span routing_of(const Ledger::Entry& entry) {
  return acceptance_of(entry).widened(0, entry.retransmitted ? 5_s : 0);
}

History::Test begins_in(Span when) {
  return [when](const Outage& outage) { return when.contains(outage.span.begin); };
}

}  // namespace

Span Excuses::transit(const Delivery& delivery) const {
  const Ledger::Entry& entry = ledger_.entries()[delivery.message];
  return {entry.published_at, std::max(delivery.at, entry.last_sent_at)};
}

unsigned Excuses::splits() const {
  return Outage::disk_stall | Outage::slow_link | (plan_.config.pauses_minority() ? 0U : Outage::partition);
}

bool Excuses::was_interrupted(const std::string& node, Span when) const {
  when.end += commit_time;
  const auto fails_in = [&](Span time) {
    // Behind a broken link, a node keeps its replica until it pauses.
    const auto is_lost = [&](const SessionHistory::Stay& replica) {
      return replica.span.end != Span::open && time.contains(replica.span.end);
    };
    if (history_.any(Outage::partition, time) && std::ranges::any_of(history_.replicas(node), is_lost))
      return true;
    return history_.any(unreachable & ~Outage::stop, time, [&](const Outage& outage) {
      return outage.affects(node) && time.contains(outage.span.begin);
    });
  };
  // The disk of its replica keeps the earlier state for as long as it cannot write.
  return fails_in(when) ||
         history_.any(Outage::disk_full | Outage::disk_stall | Outage::crash, when, [&](const Outage& disk) {
           if (disk.node != node && !when.contains(disk.span.begin)) return false;
           return fails_in(
               {when.begin,
                disk.span.end + (disk.kind == Outage::disk_full ? write_retry_time : 0) + commit_time});
         });
}

Micros Excuses::last_copy(const Delivery& delivery) const {
  // The session keeps a message whose PUBREC it has missed.
  const Span unconfirmed{delivery.at, delivery.at + commit_time};
  const auto cuts_off = [&](const Outage& outage) {
    return unconfirmed.contains(outage.span.begin) &&
           history_.session(delivery.session).was_on(outage.node, unconfirmed);
  };
  if (history_.any(Outage::down, unconfirmed, cuts_off)) return Span::open;
  Micros last = delivery.at;
  const Trail& trail = trails_.of(delivery.message);
  for (const Trail::Hop& hop : trail.hops) last = std::max(last, hop.span.begin);
  for (const Trail::Buffering& buffering : trail.bufferings) last = std::max(last, buffering.span.end);
  return last;
}

const SessionHistory::Stay* Excuses::queued_at_once(const Delivery& delivery) const {
  const Ledger::Entry& entry = ledger_.entries()[delivery.message];
  if (entry.retransmitted || broker::is_lane(delivery.session)) return nullptr;
  // If it is dropped from the queue, a buffered copy takes its place.
  const bool droppable = delivery.small_queue || entry.publication.expiry_s != mqtt::no_message_expiry;
  if (droppable && !trails_.of(delivery.message).bufferings.empty()) return nullptr;
  for (const SessionHistory::Stay& stay : history_.session(delivery.session).stays) {
    const auto is_there_until = [&](Micros committed) {
      const Span when{entry.published_at, std::min(committed, delivery.at)};
      const auto is_of_node = [&](const Outage& outage) { return outage.node == stay.node; };
      return stay.span.contains(when.begin) && stay.span.contains(when.end) &&
             when.end - when.begin < relay_time && !history_.any(Outage::down, when, is_of_node);
    };
    const auto leads_there = [&](const Trail::Hop& hop) {
      // A relayed copy can be delivered long before a slow link has carried this one.
      const bool is_stuck =
          hop.span.end - delivery.at > forwarding_time && history_.any(Outage::slow_link, hop.span);
      return hop.to == stay.node && hop.group.empty() && hop.span.begin <= delivery.at && !is_stuck &&
             is_there_until(hop.span.end);
    };
    if (entry.sent_to.contains(stay.node)
            ? is_there_until(entry.acknowledged_at)
            : std::ranges::any_of(trails_.of(delivery.message).hops, leads_there))
      return &stay;
  }
  return nullptr;
}

bool Excuses::had_two_sessions(const std::string& client_id, Span when, bool both_used) const {
  // A queue goes on with a new lane, and the old one can be merged before its node serves again.
  const auto strands_lane = [&](const Outage& outage) {
    return history_.session(client_id).was_on(outage.node, outage.span) &&
           !for_new_session(outage.span).empty();
  };
  if (broker::is_lane(client_id) && history_.any(Outage::down, when, strands_lane)) return true;
  return std::ranges::any_of(history_.session(client_id).doubled, [&](Span doubled) {
    if (both_used && history_.session(client_id).client_stayed(doubled.widened(forwarding_time, 0)) &&
        !history_.any(Outage::down, doubled))
      return false;
    // The failover of a single node is no reason for a second session.
    return doubled.widened(commit_time, relay_time).overlaps(when) && !for_new_session(doubled).empty();
  });
}

bool Excuses::had_healthy_replica(const std::string& node, Span when) const {
  return std::ranges::any_of(history_.replicas(node), [&](const SessionHistory::Stay& replica) {
    return replica.span.contains(when.begin) &&
           !history_.any(~Outage::slowness, when,
                         [&](const Outage& outage) { return outage.affects(replica.node); });
  });
}

bool Excuses::failed_with_replica(const std::string& client_id, Span when) const {
  if (plan_.config.session_copies == 0) return false;
  when.end += 3 * commit_time;
  const SessionHistory& session = history_.session(client_id);
  // A session that only returns with its node has lost nothing.
  const auto had_session = [&](const Outage& outage) {
    const auto continues_it = [&](const SessionHistory::Stay& stay) {
      const auto brought_it = [&](Span move) {
        return move.end == stay.span.begin && move.end - move.begin < relay_time;
      };
      return outage.span.widened(commit_time, 2_s).contains(stay.span.begin) &&
             (stay.span.begin < outage.span.begin || std::ranges::none_of(session.moves, brought_it));
    };
    return (session.was_on(outage.node, outage.span) || session.was_on(outage.peer, outage.span)) &&
           std::ranges::any_of(session.stays, continues_it);
  };
  return history_.any(unreachable, {when.begin}, [&](const Outage& one) {
    return had_session(one) && !(one.peer.empty() && had_healthy_replica(one.node, one.span)) &&
           history_.any(
               unreachable | Outage::disk_full, one.span.widened(commit_time, 0), [&](const Outage& other) {
                 const bool distinct = one.node != other.node || one.peer != other.peer;
                 // The other node can return with the session as it was at its own failure.
                 const bool in_time =
                     when.contains(std::max(one.span.begin, other.span.begin)) ||
                     (one.span.begin > when.end && other.kind == Outage::crash && other.span.overlaps(when) &&
                      session.was_on(other.node, other.span.widened(0, 2_s)));
                 return distinct && in_time && ((one.kind | other.kind) & Outage::crash) != 0;
               });
  });
}

bool Excuses::move_was_interrupted(const std::string& client_id, Span when) const {
  const SessionHistory& session = history_.session(client_id);
  const auto interrupted_failover = [&](const SessionHistory::Stay& stay) {
    const Span arrival{stay.span.begin - relay_time, stay.span.begin + relay_time};
    const auto stalls_new_node = [&](const Outage& cut) { return cut.affects(stay.node); };
    const auto is_of_former_node = [&](const Outage& failure) {
      return failure.node != stay.node && session.was_on(failure.node, {stay.span.begin, stay.span.begin});
    };
    if (arrival.overlaps(when) && history_.any(splits() | Outage::disk_full, arrival, stalls_new_node) &&
        history_.any(Outage::crash, arrival, is_of_former_node))
      return true;
    return arrival.overlaps(when) && history_.any(Outage::crash, arrival, [&](const Outage& second) {
      const auto is_first = [&](const Outage& first) { return &first != &second; };
      return arrival.contains(second.span.begin) &&
             history_.any(Outage::down, {second.span.begin, second.span.begin}, is_first);
    });
  };
  if (std::ranges::any_of(session.stays, interrupted_failover)) return true;
  if (plan_.config.pauses_minority() && !broker::is_lane(client_id)) return false;
  return std::ranges::any_of(session.moves, [&](Span move) {
    move.end += relay_time;
    // Large queues can stall a narrow link for longer than a move waits.
    const bool stalled = plan_.faults == FaultKind::maintenance && when.end - move.begin > 3_s &&
                         history_.any(Outage::slowness, move);
    if (stalled && move.overlaps(when)) return true;
    // A node behind a broken link routes to the former node until the link is back.
    const auto holds_up = [&](const Outage& outage) {
      return outage.span.overlaps(when) && when.end - when.begin > relay_time;
    };
    if (move.begin < when.begin && history_.any(splits(), move.widened(0, forwarding_time), holds_up))
      return true;
    return move.overlaps(when) &&
           (history_.any(splits(), move) || history_.any(Outage::crash, move, begins_in(move)));
  });
}

/// The message was on a slow link to the former node for longer than a move waits for it.
bool Excuses::outlasted_move(const Delivery& delivery) const {
  return std::ranges::any_of(trails_.of(delivery.message).hops, [&](const Trail::Hop& hop) {
    const auto is_overtaken = [&](Span move) {
      return hop.span.contains(move.end) && hop.span.end - move.end > 3_s;
    };
    return history_.any(Outage::slow_link, hop.span) &&
           std::ranges::any_of(history_.session(delivery.session).moves, is_overtaken);
  });
}

bool Excuses::was_buffered(const Delivery& delivery, const History::Test& test) const {
  const SessionHistory& session = history_.session(delivery.session);
  const Ledger::Entry& entry = ledger_.entries()[delivery.message];
  return history_.any(unreachable | Outage::slow_link, acceptance_of(entry), [&](const Outage& outage) {
    const Span held{outage.span.begin - forwarding_time, delivery.at};
    return (session.was_on(outage.node, held) || session.was_on(outage.peer, held) ||
            entry.sent_to.contains(outage.node)) &&
           test(outage);
  });
}

bool Excuses::failed_with_buffer(const Delivery& delivery) const {
  const SessionHistory& session = history_.session(delivery.session);
  const Trail& trail = trails_.of(delivery.message);
  return std::ranges::any_of(
             trail.bufferings,
             [&](const Trail::Buffering& buffering) {
               const Span held{buffering.span.begin, std::min(buffering.span.end, delivery.at)};
               const auto is_of_node = [&](const Outage& failure) { return failure.node == buffering.node; };
               return held.begin <= held.end &&
                      session.was_on(buffering.target, transit(delivery).widened(forwarding_time, 0)) &&
                      history_.any(Outage::down, held, is_of_node);
             }) &&
         was_buffered(delivery, [](const Outage&) { return true; });
}

/// They are merged by time when one node restarts or fails over, if all parts come soon.
bool Excuses::buffers_are_not_merged(const Delivery& delivery) const {
  return was_buffered(delivery, [&](const Outage& cause) {
    const unsigned second = (cause.kind & Outage::down) != 0 ? unreachable : Outage::down;
    return plan_.clocks || (cause.kind & splits()) != 0 ||
           history_.any(second, cause.span, [&](const Outage& other) { return &other != &cause; });
  });
}

/// A message goes to another member if its node has not confirmed it, or if the confirmation is forgotten.
bool Excuses::group_was_disturbed(const Delivery& delivery) const {
  const Ledger::Entry& entry = ledger_.entries()[delivery.message];
  const Trail& trail = trails_.of(delivery.message);
  const Span whole{entry.published_at, std::max(delivery.at, routing_of(entry).end)};
  // The ledger does not know where a bridge or the timer of a delay has routed it.
  if (entry.sent_to.empty() &&
      history_.any(unreachable, whole.widened(0, commit_time), begins_in(whole.widened(0, commit_time))))
    return true;
  const auto at_origin = [&](const std::string& node) { return was_interrupted(node, whole); };
  const auto on_link = [&](const Trail::Hop& hop) {
    if (hop.group != delivery.group) return false;
    const auto is_of_link = [&](const Outage& outage) {
      return outage.affects(hop.from) || outage.affects(hop.to);
    };
    const bool overdue = hop.span.end - hop.span.begin > forwarding_time;
    const bool was_given_back = hop.span.begin > acceptance_of(entry).end;
    if (was_given_back && was_interrupted(hop.from, {hop.span.begin, hop.span.begin + give_back_time}))
      return true;
    return (overdue && history_.any(unreachable | Outage::slow_link, hop.span, is_of_link)) ||
           was_interrupted(hop.to, {hop.span.begin, std::max(hop.span.begin, delivery.at)});
  };
  const auto in_buffer = [&](const Trail::Buffering& buffering) {
    return (buffering.target == delivery.group || buffering.is_for_any_group()) &&
           was_interrupted(buffering.node, buffering.span.widened(0, give_back_time));
  };
  // PUBREL follows the commit of the client's PUBREC.
  const Micros held_until = std::max(delivery.at, delivery.released_at - commit_time);
  const auto in_session = [&](const SessionHistory::Stay& stay) {
    // A move to a node whose disk hangs is never committed, so the former owner keeps the session too.
    const auto never_commits = [&](const Outage& stall) {
      return stall.node == stay.node && stay.span.begin > entry.published_at;
    };
    if (!stay.span.overlaps({entry.published_at, delivery.at})) return false;
    return history_.any(Outage::disk_stall, {stay.span.begin, stay.span.begin}, never_commits) ||
           was_interrupted(stay.node, {std::max(stay.span.begin, entry.published_at),
                                       std::min(stay.span.end, held_until)});
  };
  return std::ranges::any_of(entry.sent_to, at_origin) || std::ranges::any_of(trail.hops, on_link) ||
         std::ranges::any_of(trail.bufferings, in_buffer) ||
         std::ranges::any_of(history_.session(delivery.session).stays, in_session);
}

bool Excuses::fell_due_in_failure(const Delivery& delivery) const {
  // A full disk alone repeats nothing.
  if (!history_.any(unreachable, {0})) return false;
  const Ledger::Entry& entry = ledger_.entries()[delivery.message];
  const Micros due = entry.published_at + (plan_.clocks ? 0 : entry.publication.delay_s * 1_s);
  const auto takes_part = [&](const Outage& outage) {
    const auto is_another = [&](const Outage& other) { return other.node != outage.node; };
    // A node that was down before the message came has no part in it, unless it is needed for a majority.
    return (outage.kind & Outage::down) == 0 || outage.span.begin + 5_s > entry.published_at ||
           (plan_.config.pauses_minority() &&
            history_.any(Outage::down, {entry.published_at, delivery.at}, is_another));
  };
  // A delayed message is published once if the node that accepted it keeps serving, with all its links.
  const auto disturbs_owner = [&](const Outage& outage) {
    return entry.sent_to.contains(outage.node) || entry.sent_to.contains(outage.peer);
  };
  // The owner of a bridge's message is unknown, and failures of other nodes can make an owner pause.
  const bool any_outage_counts = entry.sent_to.empty() || plan_.config.pauses_minority();
  const unsigned failures = unreachable | Outage::disk_full;
  const Micros copied = delivery.at + (plan_.hooks && plan_.republishing ? hook_retry_time : 0);
  return history_.any(failures, {due, copied + commit_time}, takes_part) &&
         (any_outage_counts || history_.any(failures, {entry.published_at}, disturbs_owner));
}

bool Excuses::can_skip_hint(const Delivery& delivery, const Outage& outage) const {
  // What was sent before the node's silence was noticed is stored without its other recipients.
  const Span accepted = acceptance_of(ledger_.entries()[delivery.message]);
  const auto is_in_vain = [&](const Trail::Hop& hop) {
    return hop.to == outage.node && accepted.contains(hop.span.begin);
  };
  if (std::ranges::any_of(trails_.of(delivery.message).hops, is_in_vain)) return false;
  const Span when = outage.span.widened(0, tail_time);
  return std::ranges::any_of(history_.session(delivery.session).stays, [&](const SessionHistory::Stay& stay) {
    return stay.node != outage.node && stay.span.contains(when.begin) && stay.span.contains(when.end);
  });
}

/// Only its ID identifies such a message. One that was simply buffered has a number in its outbox.
bool Excuses::took_two_paths(const Delivery& delivery) const {
  const Ledger::Entry& entry = ledger_.entries()[delivery.message];
  const Span accepted = acceptance_of(entry);
  const auto relays = [&](Span move) {
    const Span tail = move.widened(0, tail_time);
    // The former owner goes on relaying while some node cannot reach the new one.
    const auto prolongs = [&](const Outage& cut) {
      return cut.span.widened(0, tail_time).overlaps(accepted);
    };
    return tail.overlaps(accepted) ||
           (move.begin < accepted.end && history_.any(Outage::partition, tail, prolongs));
  };
  const auto meets_replay = [&](Span move) {
    return std::ranges::any_of(
        trails_.of(delivery.message).bufferings,
        [&](const Trail::Buffering& buffering) { return buffering.span.overlaps(move); });
  };
  const std::vector<Span>& moves = history_.session(delivery.session).moves;
  if (entry.retransmitted || std::ranges::any_of(moves, relays) || std::ranges::any_of(moves, meets_replay))
    return true;
  const auto routes_again = [&](const std::string& node) { return was_interrupted(node, routing_of(entry)); };
  const auto is_replayed = [&](const Trail::Buffering& buffering) {
    return history_.session(delivery.session).was_on(buffering.target, {0, buffering.span.end});
  };
  if (std::ranges::none_of(entry.sent_to, routes_again) &&
      std::ranges::none_of(trails_.of(delivery.message).bufferings, is_replayed))
    return false;
  const unsigned delays = unreachable | Outage::slow_link | Outage::disk_full;
  return history_.any(delays, accepted.widened(1_s, 0), [&](const Outage& cause) {
    const auto is_another = [&](const Outage& other) { return &other != &cause; };
    // A session that stays where it is can tell which hints it has also received directly.
    const bool only_buffered =
        cause.kind == Outage::crash && cause.span.begin < accepted.begin &&
        (history_.session(delivery.session).was_on(cause.node, {accepted.end, accepted.end}) ||
         can_skip_hint(delivery, cause));
    return !only_buffered || history_.any(unreachable, cause.span, is_another);
  });
}

/// A disk that hangs keeps the message in the replica, even if its session moves on. They are merged later.
bool Excuses::stayed_in_stalled_replica(const Delivery& delivery) const {
  const Span unconfirmed{delivery.at, delivery.at + commit_time};
  return history_.any(Outage::disk_stall, unconfirmed, [&](const Outage& stall) {
    return unconfirmed.contains(stall.span.begin) &&
           history_.session(delivery.session).was_on(stall.node, unconfirmed);
  });
}

bool Excuses::may_return_after_drop(const Delivery& delivery) const {
  const bool expires = ledger_.entries()[delivery.message].publication.expiry_s != mqtt::no_message_expiry;
  // With wrong clocks, a direct copy can count as expired, and a relayed or buffered one not.
  if (expires && plan_.clocks && took_two_paths(delivery)) return true;
  const Span when = transit(delivery);
  const bool droppable = delivery.small_queue || (expires && (plan_.clocks || when.end - when.begin > 1_s));
  const SessionHistory& session = history_.session(delivery.session);
  const auto is_of_session = [&](const Outage& outage) { return session.was_on(outage.node, when); };
  const auto follows_session = [&](const Trail::Buffering& buffering) {
    const auto has_left = [&](const SessionHistory::Stay& stay) {
      return stay.node == buffering.target && when.contains(stay.span.end);
    };
    return buffering.span.contains(delivery.at) && std::ranges::any_of(session.stays, has_left);
  };
  const bool resent = ledger_.entries()[delivery.message].retransmitted;
  return droppable && (resent || history_.any(Outage::down | Outage::disk_stall, when, is_of_session) ||
                       std::ranges::any_of(trails_.of(delivery.message).bufferings, follows_session));
}

Excuse Excuses::of_sessions(const Delivery& delivery, Span when) const {
  const Ledger::Entry& entry = ledger_.entries()[delivery.message];
  if (const Excuse excuse = for_undone_change(delivery.session, when); !excuse.empty()) return excuse;
  // The publisher's session matters only for what it sends again.
  if (!entry.retransmitted) return {};
  // The publisher's second session routes the first transmission, even if it is never used.
  const Span sending{entry.published_at, entry.last_sent_at};
  if (had_two_sessions(entry.publication.publisher, sending, false)) return two_sessions;
  return for_undone_change(entry.publication.publisher, sending);
}

Excuse Excuses::for_duplicate(const Delivery& delivery) const {
  // Graceful stops, joins and leaves excuse nothing.
  if (history_.any(Outage::stop, {0}) && !history_.any(~(Outage::stop | Outage::slowness), {0})) return {};
  const Ledger::Entry& entry = ledger_.entries()[delivery.message];
  const Span accepted = acceptance_of(entry);
  if (!delivery.group.empty() && group_was_disturbed(delivery))
    return "a shared subscription loses a node or link";
  if (entry.publication.delay_s != 0 && fell_due_in_failure(delivery))
    return "a delayed message falls due in a failure";
  const auto of_publisher = [&](const Outage& outage) { return entry.sent_to.contains(outage.node); };
  const auto ends_in_failure = [&](const Outage& disk) {
    return of_publisher(disk) &&
           history_.any(
               unreachable, disk.span.widened(0, write_retry_time + commit_time),
               [&](const Outage& failure) { return &failure != &disk && failure.affects(disk.node); });
  };
  if (entry.sent_to.size() > 1 &&
      history_.any(Outage::disk_stall | Outage::disk_full, accepted, ends_in_failure) &&
      history_.any(Outage::down, {accepted.begin}, of_publisher))
    return "a publisher leaves a slow disk, whose node fails";
  if (history_.dropped_ids() && (took_two_paths(delivery) || stayed_in_stalled_replica(delivery)))
    return "a bound on message IDs is reached";
  // A new session does not know what the first one has delivered.
  const auto takes_copy = [&](Span doubled) {
    return doubled.overlaps({delivery.at, last_copy(delivery)}) &&
           had_two_sessions(delivery.session, doubled, true) &&
           (plan_.config.session_copies == 0 || history_.any(Outage::down, doubled));
  };
  if (std::ranges::any_of(history_.session(delivery.session).doubled, takes_copy)) return two_sessions;
  if (had_two_sessions(delivery.session, {delivery.at, delivery.released_at}, true)) return two_sessions;
  return of_sessions(delivery, {delivery.at, delivery.at});
}

Excuse Excuses::for_overtaking(const Delivery& delivery, MessageId later) const {
  const Ledger::Entry& entry = ledger_.entries()[delivery.message];
  const Span when = transit(delivery);
  if (entry.published_at < delivery.subscribed_at &&
      (history_.any(Outage::any, when) || took_two_paths(delivery)))
    return "published before the subscription";
  if (may_return_after_drop(delivery)) return "an evicted or expired message returns";
  if (const SessionHistory::Stay* stay = queued_at_once(delivery)) {
    // The message's place in that queue is fixed, so only another session can deliver a later one first.
    const SessionHistory& session = history_.session(delivery.session);
    const auto is_elsewhere = [&](const SessionHistory::Stay& visit) {
      return visit.node != stay->node && visit.span.overlaps(when);
    };
    // The subscription can be that of the other session, if the client has used both.
    if (stay->span.contains(delivery.at) && std::ranges::none_of(session.visits, is_elsewhere))
      return plan_.resubscribing && had_two_sessions(delivery.session, when, true) ? two_sessions : "";
    return had_two_sessions(delivery.session, when, false) ? two_sessions : of_sessions(delivery, when);
  }
  const bool switched = entry.sent_to.size() > 1 || entry.sent_to != ledger_.entries()[later].sent_to;
  if (switched && buffers_are_not_merged(delivery))
    return "a publisher switches nodes while messages are buffered";
  // The publisher's first session can still have the earlier message.
  const Ledger::Entry& overtaker = ledger_.entries()[later];
  const Span resending{overtaker.published_at, overtaker.last_sent_at};
  if (switched && overtaker.retransmitted && had_two_sessions(entry.publication.publisher, resending, true))
    return two_sessions;
  if (failed_with_buffer(delivery)) return "a node fails before it has delivered its buffer";
  if (move_was_interrupted(delivery.session, when) || outlasted_move(delivery))
    return "a failure in the middle of a move or failover";
  // A session that its client has never used repeats nothing, but it holds messages back.
  return had_two_sessions(delivery.session, when, false) ? two_sessions : of_sessions(delivery, when);
}

bool Excuses::was_buffered_at_resend(const Delivery& delivery, MessageId later) const {
  const Ledger::Entry& resent = ledger_.entries()[later];
  const Span when = transit(delivery).widened(forwarding_time, 0);
  const auto holds_it = [&](const Trail::Buffering& buffering) {
    // A node that gets the retransmission itself must route it behind its own buffer.
    const bool was_bypassed = resent.sent_to.size() > resent.sent_to.count(buffering.node);
    return was_bypassed && buffering.span.contains(resent.last_sent_at) &&
           history_.session(delivery.session).was_on(buffering.target, when);
  };
  return std::ranges::any_of(trails_.of(delivery.message).bufferings, holds_it);
}

Excuse Excuses::for_new_session(Span connecting) const {
  if (plan_.nodes == 1) return {};
  if (plan_.config.pauses_minority()) {
    // A replica would take the place of a node that has paused.
    const unsigned absent = Outage::down | (plan_.config.session_copies == 0 ? Outage::partition : 0U);
    const bool forgotten = history_.any(absent, connecting, [&](const Outage& one) {
      return history_.any(Outage::down, one.span, [&](const Outage& other) {
        return other.node != one.node || one.kind == Outage::partition;
      });
    });
    return forgotten ? "a node has restarted without the session's node" : "";
  }
  const bool excused =
      history_.any(splits(), connecting) || history_.any(Outage::down, connecting, [&](const Outage& one) {
        const auto of_replica = [&](const Outage& other) { return other.node != one.node; };
        const auto is_complete = [&](const SessionHistory::Stay& replica) {
          return replica.span.contains(one.span.begin);
        };
        return std::ranges::none_of(history_.replicas(one.node), is_complete) ||
               history_.any(unreachable | Outage::disk_full, one.span.widened(commit_time, 0), of_replica);
      });
  return excused ? "the first session is unreachable" : "";
}

Excuse Excuses::for_undone_change(const std::string& client_id, Span since) const {
  if (had_two_sessions(client_id, since, true)) return two_sessions;
  return failed_with_replica(client_id, since) ? "a node and its replica node fail together" : "";
}

}  // namespace meshmq::sim
