#pragma once
// The links that take no more messages for groups, because one of their ends is departing.

#include <algorithm>
#include <map>
#include <vector>

#include "base/coverage_marks.hpp"
#include "broker/broker.hpp"
#include "broker/journal/session_journal.hpp"
#include "node/contract/worker_context.hpp"
#include "node/forwarding/forward_links.hpp"

namespace meshmq::node {

/// A worker's side of GroupDrain. Thread rule: one owner.
class DrainingLinks {
 public:
  DrainingLinks(const WorkerContext& worker, const ForwardLinks& links) : worker_(worker), links_(links) {}

  bool contains(Slot slot) const { return last_picks_.contains(slot); }
  bool empty() const { return last_picks_.empty(); }
  void peer_down(Slot slot) { last_picks_.erase(slot); }

  void begin(const DrainGroups& request) {
    requests_.push_back(request);
    for (const Slot slot : request.nodes) {
      if (!links_.usable(slot)) continue;
      std::uint64_t& last = last_picks_[slot];
      links_.sender(slot).for_each_unacknowledged(0, [&](std::uint64_t number, const auto& queued) {
        if (!queued.picks.empty()) last = number;
      });
      if (last != 0) worker_.log.mark(marks::drain_awaits_pick);
    }
  }

  bool has_requests() const { return !requests_.empty(); }
  /// Answers the requests whose messages are all confirmed.
  void advance() {
    const auto is_drained = [this](Slot slot) {
      return !contains(slot) || last_picks_.at(slot) < links_.sender(slot).first_unacknowledged();
    };
    std::erase_if(requests_, [&](const DrainGroups& request) {
      if (!std::ranges::all_of(request.nodes, is_drained)) return false;
      const auto answer = [this, ticket = request.ticket](Now) {
        worker_.ports.to_control(GroupsDrained{ticket});
      };
      // A replica that still had the hints of those messages would dispatch them again.
      broker::SessionJournal& journal = worker_.broker.journal();
      request.departs&& journal.begun() && !journal.stuck() ? journal.wait(answer) : answer({});
      return true;
    });
  }

 private:
  const WorkerContext worker_;
  const ForwardLinks& links_;
  std::map<Slot, std::uint64_t> last_picks_;  ///< sequence numbers on the links
  std::vector<DrainGroups> requests_;
};

}  // namespace meshmq::node
