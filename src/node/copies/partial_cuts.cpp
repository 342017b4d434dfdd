#include "node/copies/partial_cuts.hpp"

#include <utility>

namespace meshmq::node {

Cuts PartialCuts::own_cuts(Now now) {
  Cuts cuts;
  cluster::Cluster& cluster = context_.cluster;
  for (const std::string& node : cluster.replicator().late_peers()) cuts.emplace(context_.config.name, node);
  for (const auto& [node, record] : cluster.membership().records()) {
    if (record.is_member() && !cluster.running(node) && cluster.seen_by_others(node) &&
        absences_.age_of(node, now) >= agreement_wait)
      cuts.emplace(context_.config.name, node);
  }
  return cuts;
}

bool PartialCuts::may_wake(const std::string& node) const {
  return census_.any_copy(
      [&](const CopyInfo& copy) { return copy.home == node && copy.state != CopyInfo::State::fed; });
}

void PartialCuts::review(Now now) {
  if (!census_.any_durable()) return;
  const std::string& self = context_.config.name;
  Cuts cuts = own_cuts(now);
  for (const auto& [reporter, report] : census_.reports()) {
    for (const auto& cut : report.cuts) {
      if (cut.first == reporter && reporter != self) cuts.insert(cut);
      // Routes come before the report that misses their acknowledgement.
      const copy_wire::Report* direct = census_.report_of(cut.first);
      if (cut.second == self && reporter != self && (direct == nullptr || !direct->cuts.contains(cut)))
        unheard_[cut.first] = now.mono + echo_wait;
    }
  }
  std::erase_if(unheard_, [&](const auto& item) {
    return !context_.cluster.membership().is_member(item.first) ||
           (item.second <= now.mono && !may_wake(item.first));
  });
  if (cuts != known_) context_.changed = true;
  known_ = std::move(cuts);
}

std::vector<std::string> PartialCuts::unheard() const {
  std::vector<std::string> nodes;
  nodes.reserve(unheard_.size());
  for (const auto& [node, until] : unheard_) nodes.push_back(node);
  return nodes;
}

}  // namespace meshmq::node
