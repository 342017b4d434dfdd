#pragma once
// The exceptions of docs/internals/delivery-exceptions.md, each as a condition on a single delivery.

#include <string>
#include <string_view>

#include "sim/combined/history.hpp"
#include "sim/combined/ledger.hpp"
#include "sim/combined/trails.hpp"

namespace meshmq::sim {

struct Delivery {
  MessageId message = 0;
  Ledger::Subscriptions subscription = 0;
  std::string client;
  std::string session;  ///< that queued the message: the client's own, or the lane of a work queue
  Micros at = 0;
  Micros released_at = Span::open;  ///< the time of the PUBREL, until which the session has the message
  Micros subscribed_at = 0;         ///< the time of the SUBACK
  std::string group{};              ///< the filter, if it is that of a shared or exclusive subscription
  bool small_queue = false;
  bool once = false;     ///< it is promised exactly once
  bool ordered = false;  ///< it is promised in order
};

/// The name of an exception; empty: the guarantee applies.
using Excuse = std::string_view;

/// An excuse depends on what happened while a message was on its way, and not on whether the guarantee was
/// broken. So the deliveries without one are those that were really checked.
class Excuses {
 public:
  Excuses(const Plan& plan, const Ledger& ledger, const History& history, const Trails& trails)
      : plan_(plan), ledger_(ledger), history_(history), trails_(trails) {}

  /// Why the message may come again after this delivery.
  Excuse for_duplicate(const Delivery& delivery) const;
  /// Why the message `later` of the same publisher may have come before this delivery.
  Excuse for_overtaking(const Delivery& delivery, MessageId later) const;
  /// Whether the message was waiting in one node's buffer when its publisher resent `later` to another.
  bool was_buffered_at_resend(const Delivery& delivery, MessageId later) const;
  Excuse for_new_session(Span connecting) const;
  /// Why a change of subscriptions may not hold.
  Excuse for_undone_change(const std::string& client_id, Span since) const;

 private:
  Span transit(const Delivery& delivery) const;
  /// The kinds of outages behind which a node keeps serving.
  unsigned splits() const;
  /// `both_used`: only if its client may have connected to both.
  bool had_two_sessions(const std::string& client_id, Span when, bool both_used) const;
  /// Whether the node, or one of its links, failed before what it did during `when` was on the disks.
  bool was_interrupted(const std::string& node, Span when) const;
  /// Until this time a node or the publisher had a copy of the message that it could send.
  Micros last_copy(const Delivery& delivery) const;
  /// Where the session was, if the message reached it there at the first attempt.
  const SessionHistory::Stay* queued_at_once(const Delivery& delivery) const;
  bool failed_with_replica(const std::string& client_id, Span when) const;
  bool had_healthy_replica(const std::string& node, Span when) const;
  bool move_was_interrupted(const std::string& client_id, Span when) const;
  bool outlasted_move(const Delivery& delivery) const;
  /// Whether an outage that passes `test` has made the message wait on the node that accepted it.
  bool was_buffered(const Delivery& delivery, const History::Test& test) const;
  bool failed_with_buffer(const Delivery& delivery) const;
  bool buffers_are_not_merged(const Delivery& delivery) const;
  bool group_was_disturbed(const Delivery& delivery) const;
  /// The session is on one other node, from the beginning of the outage until the hints are replayed.
  bool can_skip_hint(const Delivery& delivery, const Outage& outage) const;
  bool took_two_paths(const Delivery& delivery) const;
  bool stayed_in_stalled_replica(const Delivery& delivery) const;
  bool may_return_after_drop(const Delivery& delivery) const;
  bool fell_due_in_failure(const Delivery& delivery) const;
  Excuse of_sessions(const Delivery& delivery, Span when) const;

  const Plan& plan_;
  const Ledger& ledger_;
  const History& history_;
  const Trails& trails_;
};

}  // namespace meshmq::sim
