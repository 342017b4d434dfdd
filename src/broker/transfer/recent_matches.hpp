#pragma once
// Selects the recent messages of a worker that may have gone to one session.

#include <algorithm>
#include <boost/unordered/unordered_flat_set.hpp>
#include <cstdint>

#include "broker/delivery/subscription_table.hpp"
#include "broker/session/recent_messages.hpp"
#include "broker/session/session.hpp"

namespace meshmq::broker {

/// It can select a message of other subscribers, but misses none of the session's subscriptions.
class RecentMatches {
 public:
  explicit RecentMatches(const Session& session)
      : all_(session.subscriptions.size() > RecentMessages::capacity) {
    if (all_) return;
    for (const SubscriptionRef& ref : session.subscriptions) hashes_.insert(ref.list->filter_hash());
  }

  bool contains(const RecentMessages::Entry& entry) const {
    if (all_ || entry.one_filter) return all_ || hashes_.contains(entry.filters);
    return std::any_of(hashes_.begin(), hashes_.end(), [&](std::uint32_t hash) {
      return (RecentMessages::signature(hash) & ~entry.filters) == 0;
    });
  }

 private:
  bool all_;  ///< the session is larger than all recent ids together
  boost::unordered_flat_set<std::uint32_t> hashes_;
};

}  // namespace meshmq::broker
