#pragma once
// Holds answers back until the other nodes have the rows that they depend on.

#include <algorithm>
#include <cstdint>
#include <deque>
#include <utility>

#include "base/time.hpp"
#include "node/contract/fwd.hpp"

namespace meshmq::node {

/// A ticket waits until every live peer has this node's log up to the ticket's arrival. A peer that lets a
/// ticket time out is marked late, and no gate of the node waits for it until it has caught up: a hung node
/// costs one time-out, not one per answer. Under pause_minority there is no time-out: a silent peer
/// loses its lease. Thread rule: one owner.
template <class Ticket, class Cluster = cluster::Cluster>
class PeerGate {
 public:
  /// `cluster` may be constructed later.
  explicit PeerGate(Cluster& cluster) : cluster_(cluster) {}

  /// `timeout` must be the same for all tickets of a gate; 0: no wait.
  void wait(Ticket ticket, Duration timeout, Now now) {
    const std::uint64_t entry = timeout > Duration(0) ? log().last() : 0;
    waiting_.push_back({std::move(ticket), entry, now.mono + timeout});
  }
  /// Restarts the wait of the chosen tickets at the log's current position.
  template <class Chosen>
  void wait_anew(Chosen&& chosen, Duration timeout, Now now) {
    const auto others = std::stable_partition(waiting_.begin(), waiting_.end(),
                                              [&](const Waiting& one) { return !chosen(one.ticket); });
    for (auto it = others; it != waiting_.end(); ++it) {
      it->entry = log().last();
      it->deadline = now.mono + timeout;
    }
  }
  template <class Wanted>
  bool contains(Wanted&& wanted) const {
    return std::any_of(waiting_.begin(), waiting_.end(),
                       [&](const Waiting& one) { return wanted(one.ticket); });
  }
  /// Calls pass(ticket) for each ticket whose wait is over, in the order of arrival.
  template <class Pass>
  void open(Now now, Pass&& pass) {
    while (!waiting_.empty() && may_pass(waiting_.front(), now)) {
      Ticket ticket = std::move(waiting_.front().ticket);
      waiting_.pop_front();
      pass(std::move(ticket));
    }
  }

 private:
  /// Log positions and deadlines never decrease along the queue.
  struct Waiting {
    Ticket ticket;
    std::uint64_t entry = 0;
    TimePoint deadline{};
  };

  auto& log() const { return cluster_.replicator(); }
  bool may_pass(const Waiting& first, Now now) {
    if (first.entry != 0 && cluster_.must_wait_for(first.entry)) return false;
    if (first.entry <= log().acknowledged_by_all()) return true;
    if (first.deadline > now.mono) return false;
    log().give_up(first.entry);
    return true;
  }

  Cluster& cluster_;
  std::deque<Waiting> waiting_;
};

}  // namespace meshmq::node
