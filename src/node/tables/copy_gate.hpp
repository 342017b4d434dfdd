#pragma once
// Holds responses until a second node has the shared rows that they confirm.

#include <cstdint>
#include <deque>
#include <utility>

#include "base/time.hpp"
#include "cluster/cluster.hpp"

namespace meshmq::node {

/// A shared row that this node has written.
struct WrittenRow {
  std::uint64_t entry = 0;  ///< in the origin log; 0: there is nothing to wait for
  std::uint64_t time = 0;   ///< of its stamp
};

/// An acknowledged row must survive the loss of this node. Any one peer suffices, so unlike PeerGate, this
/// gate is not stalled by the failure of another.
///
/// Under pause_minority, only a sole voter passes a ticket that no peer has, however long it waits. Under
/// keep_serving, a ticket also passes if no peer is up, or at its deadline, which marks the peers as late.
/// Thread rule: one owner.
template <class Ticket>
class CopyGate {
 public:
  explicit CopyGate(cluster::Cluster& cluster) : cluster_(cluster) {}

  void wait(Ticket ticket, WrittenRow row, TimePoint deadline) {
    waiting_.push_back({std::move(ticket), row, deadline});
  }
  /// Calls pass(ticket) for each ticket whose wait is over, in order of arrival. It may append to the log.
  template <class Pass>
  void open(Now now, Pass&& pass) {
    while (!waiting_.empty() && may_pass(waiting_.front(), now)) {
      Ticket ticket = std::move(waiting_.front().ticket);
      waiting_.pop_front();
      pass(std::move(ticket));
    }
  }

 private:
  using Copy = cluster::Replicator::Copy;
  struct Waiting {
    Ticket ticket;
    WrittenRow row;
    TimePoint deadline{};
  };

  bool may_pass(const Waiting& first, Now now) {
    if (first.row.entry == 0) return true;
    const Copy copy = cluster_.replicator().copy_of(first.row.entry);
    if (copy == Copy::made || cluster_.is_seen_by_peer(first.row.time)) return true;
    if (copy == Copy::skipped) repeat_skipped();
    if (cluster_.needs_second_copy()) return false;
    if (copy == Copy::nowhere) return true;
    if (first.deadline > now.mono) return false;
    cluster_.replicator().give_up(first.row.entry);
    return true;
  }
  /// A peer that has just connected pulls these rows, but its version vector shows that only seconds later.
  void repeat_skipped() {
    cluster::Replicator& log = cluster_.replicator();
    for (Waiting& one : waiting_) {
      if (one.row.entry == 0 || log.copy_of(one.row.entry) != Copy::skipped) return;
      const auto again = log.repeat(one.row.entry);
      if (!again) return;
      one.row.entry = *again;
    }
  }

  cluster::Cluster& cluster_;
  std::deque<Waiting> waiting_;
};

}  // namespace meshmq::node
