#include "exhook/status.hpp"

#include <algorithm>

#include "topic/filter.hpp"

namespace meshmq::exhook {

bool ServerStatus::handles(Hook hook, std::string_view topic) const {
  const auto found = hooks.find(hook);
  if (found == hooks.end()) return false;
  const auto matches = [&](const std::string& filter) { return topic::matches(filter, topic); };
  return found->second.empty() || std::ranges::any_of(found->second, matches);
}

HookCounters ServerStatus::total() const {
  HookCounters sum;
  for (const auto& [hook, one] : counters) {
    sum.succeeded += one.succeeded;
    sum.failed += one.failed;
    sum.dropped += one.dropped;
    sum.unchecked += one.unchecked;
    sum.rate += one.rate;
    sum.max_rate += one.max_rate;
  }
  return sum;
}

}  // namespace meshmq::exhook
