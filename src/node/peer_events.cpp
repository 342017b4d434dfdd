#include "node/peer_events.hpp"
#include <algorithm>

namespace meshmq::node {

void PeerEvents::pass_on(const PartList& parts, Now now) {
  // Parts may append further events.
  for (std::size_t i = 0; i < events_.size(); ++i) {
    const PeerEvent event = std::move(events_[i]);
    parts.pass_on(event, now);
  }
  events_.clear();
  if (const auto split = std::exchange(split_, std::nullopt)) node_.alarms.set("partition", *split, now);
  for (const auto& [operation, report] : std::exchange(verified_, {}))
    operation == Quarantine::operation ? node_.quarantine.verified(report, now)
                                       : on_verified(operation, report, now);
}

void PeerEvents::write_rows(Now) {
  // Messages also wait for a partition between two other nodes to end.
  const bool complete = node_.cluster.everybody_runs() && !node_.cluster.members_are_partitioned();
  const cluster::Cluster& cluster = node_.cluster;
  const auto some_member_lacks = [&](std::uint64_t feature) {
    return std::ranges::any_of(cluster.membership().records(), [&](const auto& item) {
      return item.second.is_member() && item.first != node_.config.name &&
             !cluster.has_feature(item.first, feature);
    });
  };
  const MembersChanged now{cluster.membership().alone(), complete, node_.recovery.hints_may_exist(),
                           some_member_lacks(cluster::wire::feature_identity),
                           some_member_lacks(cluster::wire::feature_message_ids)};
  if (now != std::exchange(told_, now)) tell_workers(now);
}

void PeerEvents::operation_done(OperationId operation, Result<void> result) {
  if (operation == DiscoveryDriver::operation) return node_.discovery.joined(std::move(result));
  node_.ports.operation_done(operation, std::move(result));
}

void PeerEvents::peer_up(Slot slot, const std::string& node, std::uint64_t incarnation) {
  tell_workers(
      PeerUp{slot, node, incarnation, node_.cluster.has_feature(node, cluster::wire::feature_occasional)});
  events_.push_back({node, PeerCame{slot, incarnation}});
}

void PeerEvents::peer_down(Slot slot) {
  tell_workers(PeerDown{slot});
  std::string node(node_.cluster.node_of(slot));
  const bool lost = node_.cluster.membership().is_member(node) && !node_.cluster.announced_shutdown(node);
  events_.push_back({std::move(node), PeerWent{slot, lost}});
}

void PeerEvents::peer_gone(Slot slot) {
  tell_workers(PeerGone{slot});
  events_.push_back({std::string(node_.cluster.node_of(slot)), PeerForgotten{slot}});
}

void PeerEvents::partition_alarm(const std::string& text) {
  split_ = text;
  node_.ports.partition_alarm(text);
}

}  // namespace meshmq::node
