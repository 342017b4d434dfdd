#pragma once
// Holds responses until the changes that they confirm are on disk.

#include <cstdint>
#include <deque>
#include <utility>

#include "base/time.hpp"
#include "node/tables/store_writer.hpp"

namespace meshmq::node {

/// Thread rule: one owner.
template <class Ticket>
class DiskGate {
 public:
  explicit DiskGate(const StoreWriter& store) : store_(store) {}

  /// Waits until this change is durable, or until `deadline`. Neither may decrease between calls.
  void wait(Ticket ticket, std::uint64_t change, TimePoint deadline = TimePoint::max()) {
    waiting_.push_back({std::move(ticket), change, deadline});
  }
  bool empty() const { return waiting_.empty(); }
  /// Calls pass(ticket, durable) for each ticket that has finished waiting, in order of arrival.
  template <class Pass>
  void open(Now now, Pass&& pass) {
    while (!waiting_.empty()) {
      const bool durable = waiting_.front().change <= store_.durable();
      if (!durable && waiting_.front().deadline > now.mono) return;
      Ticket ticket = std::move(waiting_.front().ticket);
      waiting_.pop_front();
      pass(std::move(ticket), durable);
    }
  }

 private:
  struct Waiting {
    Ticket ticket;
    std::uint64_t change = 0;
    TimePoint deadline{};
  };

  const StoreWriter& store_;
  std::deque<Waiting> waiting_;
};

}  // namespace meshmq::node
