#include "node/sessions/store/store_limit.hpp"

#include <algorithm>

namespace meshmq::node {

StoreLimit::Level StoreLimit::level() const {
  if (!surplus_.is_exhausted()) return Level::room;
  return journal_.message_bytes() < config_.session_store_max ? Level::nearly_full : Level::full;
}

void StoreLimit::write_rows(Now now) {
  if (unanswered_ != 0 || (level() == level_ && (level_ == Level::room || now.mono < next_look_))) return;
  level_ = level();
  next_look_ = now.mono + std::chrono::seconds(1);
  journal_.set_warning(level_ == Level::room ? ""
                                             : "queues have reached 90 % of node.session_store_max: "
                                               "publishes to the longest queues are rejected");
  if (level_ == Level::room) return set_own_filters({});
  measuring_ = level_ == Level::nearly_full;
  ask_workers(measuring_ ? SIZE_MAX : 0);
}

void StoreLimit::ask_workers(std::size_t bytes_min) {
  listed_ = {};
  unanswered_ = config_.workers;
  tell_workers(ports_, config_.workers, ListLongQueues{bytes_min});
}

void StoreLimit::handle(LongQueuesListed& m, Now) {
  std::vector<std::string>& filters = listed_.filters;
  listed_.longest_bytes = std::max(listed_.longest_bytes, m.queues.longest_bytes);
  std::ranges::move(m.queues.filters, std::back_inserter(filters));
  if (--unanswered_ != 0) return;
  if (std::exchange(measuring_, false)) return ask_workers(listed_.longest_bytes / 2);
  std::sort(filters.begin(), filters.end());
  filters.erase(std::unique(filters.begin(), filters.end()), filters.end());
  set_own_filters(std::move(filters));
}

void StoreLimit::set_full_lanes(std::vector<std::string> lanes) {
  full_lanes_ = std::move(lanes);
  set_own_filters(long_queues_);
}

void StoreLimit::set_full_queues(std::vector<std::string> filters) {
  full_queues_ = std::move(filters);
  set_own_filters(long_queues_);
}

void StoreLimit::set_own_filters(std::vector<std::string> of_queues) {
  long_queues_ = of_queues;
  of_queues.insert(of_queues.end(), full_lanes_.begin(), full_lanes_.end());
  of_queues.insert(of_queues.end(), full_queues_.begin(), full_queues_.end());
  set_filters(config_.name, std::move(of_queues));
}

void StoreLimit::set_filters(const std::string& node, std::vector<std::string> filters) {
  if (filters_[node] == filters) return;
  filters_[node] = std::move(filters);
  FullQueues full{{}, !long_queues_.empty()};
  for (const auto& [name, of_node] : filters_) std::ranges::copy(of_node, std::back_inserter(full.filters));
  tell_workers(ports_, config_.workers, full);
  if (node != config_.name) return;
  for (const std::string& other : cluster_.membership().others()) tell(other);
}

void StoreLimit::tell(const std::string& node) {
  if (!cluster_.has_feature(node, cluster::wire::feature_copies)) return;
  std::string bytes;
  ByteWriter w(bytes);
  write(w, PeerFrame::full_queues);
  for (const std::string& filter : filters_[config_.name]) w.bytes16(filter);
  (void)cluster_.send_message(node, std::move(bytes));
}

void StoreLimit::frame(const std::string& node, std::string_view bytes, Now) {
  std::vector<std::string> filters;
  for (ByteReader r(bytes.substr(1)); !r.at_end();) {
    if (filters.emplace_back(r.bytes16()).empty()) return;
  }
  set_filters(node, std::move(filters));
}

void StoreLimit::peer(const PeerEvent& event, Now) {
  if (std::holds_alternative<PeerWent>(event.what)) set_filters(event.node, {});
  if (std::holds_alternative<PeerCame>(event.what) && !filters_[config_.name].empty()) tell(event.node);
}

}  // namespace meshmq::node
