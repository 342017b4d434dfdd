#include "node/sessions/departure/group_drain.hpp"

#include <algorithm>

#include "node/contract/peer_frames.hpp"

namespace meshmq::node {

bool GroupDrain::any_groups() const {
  const auto has_groups = [](const cluster::wire::TableSums& sums) {
    return cluster::wire::sum_of(sums, cluster::LogEntry::Table::groups).rows != 0;
  };
  const cluster::Replicator& replicator = cluster_.replicator();
  return has_groups(replicator.own_sums()) ||
         std::ranges::any_of(cluster_.membership().others(),
                             [&](const std::string& node) { return has_groups(replicator.sums_of(node)); });
}

bool GroupDrain::advance(Now now) {
  if (stage_ == Stage::idle) {
    if (!any_groups()) return true;
    stage_ = Stage::inbound;
    deadline_ = now.mono + timeout;
    awaited_.clear();
    for (const std::string& node : cluster_.membership().others()) {
      if (send(node, Step::request)) awaited_.insert(node);
    }
  }
  if (stage_ == Stage::inbound && awaited_.empty()) drain_outbound();
  if (awaited_.empty()) return true;
  if (now.mono < deadline_) return false;
  log_.warning("{} has not confirmed its messages for shared subscriptions, which may be delivered twice",
               *awaited_.begin());
  return true;
}

void GroupDrain::drain_outbound() {
  stage_ = Stage::outbound;
  std::vector<Slot> slots;
  for (const std::string& node : cluster_.membership().others()) {
    if (cluster_.running(node)) slots.push_back(*cluster_.slot_of(node));
  }
  if (slots.empty()) return;
  awaited_.insert(config_.name);
  ask_workers(config_.name, std::move(slots));
}

bool GroupDrain::send(const std::string& node, Step step) {
  return cluster_.has_feature(node, cluster::wire::feature_recovery) &&
         cluster_.send_message(node, {static_cast<char>(PeerFrame::group_drain), static_cast<char>(step)});
}

void GroupDrain::ask_workers(const std::string& node, std::vector<Slot> slots) {
  tickets_[++last_ticket_] = {node, config_.workers};
  tell_workers(ports_, config_.workers, DrainGroups{std::move(slots), last_ticket_, node == config_.name});
}

void GroupDrain::handle(const GroupsDrained& m, Now) {
  const auto it = tickets_.find(m.ticket);
  if (it == tickets_.end() || --it->second.workers != 0) return;
  it->second.node == config_.name ? (void)awaited_.erase(config_.name)
                                  : (void)send(it->second.node, Step::done);
  tickets_.erase(it);
}

void GroupDrain::frame(const std::string& node, std::string_view bytes, Now) {
  if (static_cast<Step>(ByteReader(bytes.substr(1)).u8()) == Step::done) return (void)awaited_.erase(node);
  if (const auto slot = cluster_.slot_of(node)) ask_workers(node, {*slot});
}

void GroupDrain::peer(const PeerEvent& event, Now) {
  if (!std::holds_alternative<PeerWent>(event.what)) return;
  awaited_.erase(event.node);
  std::erase_if(tickets_, [&](const auto& item) { return item.second.node == event.node; });
}

}  // namespace meshmq::node
