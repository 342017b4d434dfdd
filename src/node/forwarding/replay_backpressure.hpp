#pragma once
// Which links are too far behind for another replay of all hints.

#include <cstdint>
#include <deque>
#include <map>
#include <utility>
#include <vector>

#include "node/contract/flush_barrier.hpp"
#include "node/forwarding/forward_links.hpp"

namespace meshmq::node {

/// Each change of the placement repeats the replay of all hints. On overloaded nodes that causes timeouts,
/// which change the placement again, so the replays would pile up without limit. A congested link therefore
/// holds at most two of them. Further ones are deferred, and become one when the link has caught up. The
/// second is not deferred, so that the next wave of a failover does not wait for a round trip. Flush barriers
/// wait with a deferred replay, because sessions order only the hints that arrive ahead of them.
/// Pure. Thread rule: one owner.
class ReplayBackpressure {
 public:
  explicit ReplayBackpressure(const ForwardLinks& links) : links_(links) {}

  /// The replay to this node starts again.
  void repeat(Slot slot) {
    Link& link = state_[slot];
    if (link.deferred || is_behind(slot, link)) {
      link.deferred = true;
      ++deferrals_;
    } else {
      link.earlier_replay = link.last_batch;
    }
  }

  /// A batch of hints is the last message on this link.
  void sent(Slot slot) { state_[slot].last_batch = links_.sender(slot).last_number(); }

  bool defers(Slot slot) const {
    const auto it = state_.find(slot);
    return it != state_.end() && it->second.deferred;
  }

  /// The links that have caught up. They need all hints that the others have been offered.
  std::vector<Slot> take_resumed() {
    std::vector<Slot> resumed;
    for (auto& [slot, link] : state_) {
      if (!link.deferred || is_behind(slot, link)) continue;
      link.deferred = false;
      link.earlier_replay = link.last_batch;
      resumed.push_back(slot);
    }
    return resumed;
  }

  /// Only for a link that defers(). The other node gives up the rounds that are dropped here.
  void hold_barrier(Slot slot, const Envelope& barrier) {
    std::deque<Envelope>& held = state_[slot].barriers;
    if (held.size() == open_flush_rounds_max) held.pop_front();
    held.push_back(barrier);
  }

  std::deque<Envelope> take_barriers(Slot slot) { return std::exchange(state_[slot].barriers, {}); }

  /// The link was dropped with its messages, and the numbers of the next one start again.
  void forget(Slot slot) { state_.erase(slot); }

  std::uint64_t deferrals() const { return deferrals_; }

 private:
  struct Link {
    std::uint64_t last_batch = 0;      ///< a sequence number on the link
    std::uint64_t earlier_replay = 0;  ///< the last batch before the current replay
    bool deferred = false;
    std::deque<Envelope> barriers;
  };

  bool is_behind(Slot slot, const Link& link) const {
    return links_.congested(slot) && link.earlier_replay >= links_.sender(slot).first_unacknowledged();
  }

  const ForwardLinks& links_;
  std::map<Slot, Link> state_;
  std::uint64_t deferrals_ = 0;
};

}  // namespace meshmq::node
