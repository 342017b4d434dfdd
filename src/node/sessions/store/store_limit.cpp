#include "node/sessions/store/store_limit.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/printable.hpp"
#include "broker/contract/queues/lane_name.hpp"

namespace meshmq::node {

namespace {

std::string describe_backlog_owner(std::string_view client_id) {
  if (broker::is_queue_lane(client_id)) {
    const std::string_view id = client_id.substr(broker::queue_lane_prefix.size());
    return fmt::format("{}queue '{}'", id.ends_with("/dead") ? "dead letters of " : "",
                       id.substr(0, id.find('/')));
  }
  if (broker::is_lane(client_id))
    return fmt::format("sink '{}' lane {}", broker::resource_of_lane(client_id),
                       broker::index_of_lane(client_id));
  return fmt::format("client '{}'", printable(shortened(client_id, 100)));
}

std::string in_megabytes(std::uint64_t bytes) {
  return fmt::format("{:.1f} MB", static_cast<double>(bytes) / FreeSpace::megabyte);
}

}  // namespace

FreeSpace StoreLimit::own_space() const {
  return {std::min(journal_.disk().free_bytes(), FreeSpace::plenty), journal_.disk().has_reserve()};
}

StoreLimit::Pressure StoreLimit::disk_pressure(const std::string& node, FreeSpace space,
                                               std::uint64_t backlog) const {
  const std::uint64_t needed = space.needed_for(backlog);
  // Hysteresis: free space fluctuates with every flush.
  const std::uint64_t wanted = needed + needed / 4;
  if (space.bytes >= (pressure_.short_node.empty() ? needed : wanted)) return {};
  const bool severe = space.bytes < needed / 2;
  return {severe && !space.has_reserve ? Level::full : Level::nearly_full, severe, node, space.bytes, wanted};
}

StoreLimit::Pressure StoreLimit::pressure() const {
  Pressure worst = disk_pressure(config_.name, own_space(), surplus_.unevictable_bytes());
  const auto consider = [&](Pressure other) {
    const bool drops_qos0 = worst.drops_qos0 || other.drops_qos0;
    if (other.level == worst.level ? other.free_bytes < worst.free_bytes : other.level > worst.level)
      worst = std::move(other);
    worst.drops_qos0 = drops_qos0;
  };
  for (const auto& [node, space] : space_.of_peers()) {
    // Nothing is evicted for the sake of a replica, so the surplus counts.
    Pressure there = disk_pressure(node, space, backlog_without_streams());
    if (there.level != Level::room && std::ranges::count(replica_nodes(), node) != 0)
      consider(std::move(there));
  }
  if (surplus_.is_exhausted())
    consider({journal_.message_bytes() < config_.session_store_max ? Level::nearly_full : Level::full, true});
  return worst;
}

bool StoreLimit::admits_page(std::size_t bytes) {
  const std::uint64_t backlog = journal_.message_bytes() - journal_.repeated_bytes();
  const auto lacks_room = [&](const std::string& node) {
    const auto space = space_.of_peers().find(node);
    return space != space_.of_peers().end() && !space->second.has_room_for_page(bytes, backlog);
  };
  refuses_pages_ =
      !own_space().has_room_for_page(bytes, backlog) || std::ranges::any_of(replica_nodes(), lacks_room);
  if (refuses_pages_) ++refused_pages_;
  return !refuses_pages_;
}

std::uint64_t StoreLimit::backlog_without_streams() const {
  const std::uint64_t all = journal_.message_bytes() - journal_.repeated_bytes();
  return all - std::min(all, stream_bytes_);
}

std::map<std::string, DiskAllowance::Usage> StoreLimit::stream_disks() const {
  const DiskWatch& own = journal_.disk();
  const std::uint64_t others = backlog_without_streams();
  std::map<std::string, DiskAllowance::Usage> disks;
  disks[config_.name] = {{own.free_bytes(), own.has_reserve()},
                         stream_bytes_,
                         others,
                         surplus_.has_surplus(),
                         !own.trouble().empty()};
  for (const auto& [node, space] : space_.of_peers()) {
    if (space.backlog_max_with_streams() != UINT64_MAX && std::ranges::count(replica_nodes(), node) != 0)
      disks[node] = {space, stream_bytes_, others};
  }
  return disks;
}

std::uint64_t StoreLimit::store_allowance_for_streams() const {
  if (config_.session_store_max == 0) return UINT64_MAX;
  // SurplusLimit evicts at 90 %.
  const std::uint64_t limit = config_.session_store_max / 10 * 8 + stream_bytes_;
  return limit - std::min<std::uint64_t>(limit, journal_.message_bytes());
}

void StoreLimit::write_rows(Now now) {
  const FreeSpace own = own_space();
  space_.announce(own);
  // Refused publishers and skipped appends cause no write that would reveal new space, here or on a replica.
  journal_.disk().set_probing(
      own.bytes < FreeSpace::plenty &&
      (any_refused_ || refuses_pages_ || has_streams_ || pressure_.level != Level::room));
  if (unanswered_ != 0) return;
  Pressure current = pressure();
  const bool worsened = current.free_bytes < pressure_.free_bytes / 4 * 3;
  if (current.level == pressure_.level &&
      (current.level == Level::room || (now.mono < next_look_ && !worsened)))
    return;
  pressure_ = std::move(current);
  next_look_ = now.mono + std::chrono::seconds(1);
  if (pressure_.level == Level::room) {
    journal_.disk().set_warning({}, now);
    return set_own_filters({});
  }
  measuring_ = pressure_.level == Level::nearly_full;
  ask_workers(measuring_ ? SIZE_MAX : 0);
}

std::string StoreLimit::alarm_text() const {
  std::string text = "queues have reached 90 % of node.session_store_max";
  if (const std::string& node = pressure_.short_node; !node.empty()) {
    text = fmt::format("node.data_dir{} has {} of free disk space and needs {}",
                       node == config_.name ? "" : " of the replica node " + node,
                       in_megabytes(pressure_.free_bytes), in_megabytes(pressure_.wanted_bytes));
  }
  text += ": publishes to the longest queues are rejected";
  const char* separator = ": ";
  for (const auto& [bytes, client_id] : listed_.named)
    text += fmt::format("{}{} ({})", std::exchange(separator, ", "), describe_backlog_owner(client_id),
                        in_megabytes(bytes));
  if (listed_.count > listed_.named.size())
    text += fmt::format(" and {} more", listed_.count - listed_.named.size());
  return text;
}

void StoreLimit::ask_workers(std::size_t bytes_min) {
  listed_ = {};
  unanswered_ = config_.workers;
  tell_workers(ports_, config_.workers, ListLongQueues{bytes_min});
}

void StoreLimit::handle(LongQueuesListed& m, Now now) {
  std::vector<std::string>& filters = listed_.filters;
  listed_.longest_bytes = std::max(listed_.longest_bytes, m.queues.longest_bytes);
  std::ranges::move(m.queues.filters, std::back_inserter(filters));
  listed_.count += m.queues.count;
  for (auto& [bytes, client_id] : m.queues.named) listed_.name(bytes, std::move(client_id));
  if (--unanswered_ != 0) return;
  // The remaining space may not let another queue grow to half of the longest.
  if (std::exchange(measuring_, false))
    return ask_workers(std::min<std::uint64_t>(listed_.longest_bytes, pressure_.free_bytes) / 2);
  journal_.disk().set_warning(alarm_text(), now);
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
  const bool drops_qos0 = pressure_.drops_qos0 && !long_queues_.empty();
  if (std::exchange(drops_qos0_, drops_qos0) != drops_qos0) update_workers();
}

void StoreLimit::set_filters(const std::string& node, std::vector<std::string> filters) {
  if (filters_[node] == filters) return;
  filters_[node] = std::move(filters);
  update_workers();
  if (node != config_.name) return;
  for (const std::string& other : cluster_.membership().others()) tell(other);
}

void StoreLimit::update_workers() {
  FullQueues full{{}, drops_qos0_};
  for (const auto& [name, of_node] : filters_) std::ranges::copy(of_node, std::back_inserter(full.filters));
  any_refused_ = !full.filters.empty();
  tell_workers(ports_, config_.workers, full);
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
  if (ByteReader r(bytes); read_frame(r) == PeerFrame::free_space) return space_.receive(node, bytes);
  std::vector<std::string> filters;
  for (ByteReader r(bytes.substr(1)); !r.at_end();) {
    if (filters.emplace_back(r.bytes16()).empty()) return;
  }
  set_filters(node, std::move(filters));
}

void StoreLimit::peer(const PeerEvent& event, Now) {
  space_.peer(event);
  if (std::holds_alternative<PeerWent>(event.what)) set_filters(event.node, {});
  if (std::holds_alternative<PeerCame>(event.what) && !filters_[config_.name].empty()) tell(event.node);
}

}  // namespace meshmq::node
