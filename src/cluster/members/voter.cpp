#include "cluster/members/voter.hpp"

#include <algorithm>
#include <tuple>

namespace meshmq::cluster {

Voter::Candidate& Voter::of(const std::string& node, TimePoint now) {
  return candidates_.try_emplace(node, Candidate{now + hold_}).first->second;
}

wire::LeaseReply Voter::vote(const std::string& node, const wire::LeaseRequest& request, TimePoint now) {
  Candidate& candidate = of(node, now);
  candidate.request = request;
  candidate.competes_until = now + request.hold / 3;
  std::erase_if(candidate.denied,
                [&](const std::string& other) { return !request.active || !request.lacks(other); });
  if (is_denied(node, now) || !is_preferred(node, now)) return {.round = request.round};
  candidate.granted_until = std::max(candidate.granted_until, now + request.hold);
  candidate.denied.clear();
  for (const std::string& other : request.unlinked) {
    if (of(other, now).granted_until <= now && request.active) candidate.denied.push_back(other);
  }
  return {.round = request.round, .granted = true, .denied = candidate.denied};
}

std::vector<std::string> Voter::heard(TimePoint now) const {
  std::vector<std::string> nodes;
  for (const auto& [node, candidate] : candidates_) {
    if (now < candidate.competes_until && candidate.request.active) nodes.push_back(node);
  }
  return nodes;
}

bool Voter::is_denied(const std::string& node, TimePoint now) const {
  return std::ranges::any_of(candidates_, [&](const auto& item) {
    return now < item.second.granted_until && std::ranges::count(item.second.denied, node) != 0;
  });
}

/// Of two nodes without a link between them, only one gets votes. All voters rank them alike.
bool Voter::is_preferred(const std::string& node, TimePoint now) const {
  std::vector<std::tuple<bool, std::size_t, std::string>> ranking;
  for (const auto& [name, candidate] : candidates_) {
    if (now < candidate.competes_until)
      ranking.emplace_back(!candidate.request.active, candidate.request.unlinked.size(), name);
  }
  std::ranges::sort(ranking);
  std::vector<std::string> preferred;
  for (const auto& rank : ranking) {
    const std::string& name = std::get<std::string>(rank);
    const bool conflicts = std::ranges::any_of(preferred, [&](const std::string& other) {
      const wire::LeaseRequest& own = candidates_.at(name).request;
      const wire::LeaseRequest& rival = candidates_.at(other).request;
      // An active node may not know yet that an autocleaned one is a member again.
      return own.lacks(other) && (rival.lacks(name) || (rival.active && !own.active));
    });
    if (name == node) return !conflicts;
    if (!conflicts) preferred.push_back(name);
  }
  return false;
}

}  // namespace meshmq::cluster
