#include "node/forwarding/stopped_members.hpp"

#include <algorithm>

#include "node/forwarding/recovery_wire.hpp"

namespace meshmq::node {

namespace {

/// The only destination in a table of supplied filters.
constexpr Slot supplied_slot(0);

bool leads_to(const cluster::RouteRow& row, Slot slot) {
  return row.slots.contains(slot) || std::ranges::any_of(row.groups, [slot](const auto& group) {
           return std::ranges::count(group.slots, slot, &cluster::GroupSlot::slot) != 0;
         });
}

}  // namespace

std::uint64_t StoppedMembers::stop_of(const std::string& member) const {
  const cluster::Membership& membership = cluster_.membership();
  if (!membership.is_member(member) || !membership.was_stopped(member) || cluster_.running(member)) return 0;
  return membership.records().at(member).stamp.time;
}

void StoppedMembers::peer(const PeerEvent& event, Now) {
  const auto* went = std::get_if<PeerWent>(&event.what);
  if (went == nullptr) return;
  for (auto& [name, member] : members_) {
    member.scans.erase(event.node);
    member.asked.erase(event.node);
    if (member.supplier == event.node) member.supplier.clear();
  }
  members_.erase(event.node);
  // The announcement of the stop has followed the last route on the same link.
  if (!went->lost && !cluster_.is_fenced() && stop_of(event.node) != 0 && knows_routes(went->slot))
    members_[event.node] = {stop_of(event.node), cluster_.replicator().position_of(event.node).incarnation};
}

void StoppedMembers::write_rows(Now) {
  std::erase_if(members_, [this](const auto& item) {
    // Other nodes may notice a stop later than this one, so their view does not void what it has seen itself.
    return item.second.stopped_at != stop_of(item.first) ||
           (item.second.supplied && cluster_.seen_by_others(item.first));
  });
}

// ---------------------------------------------------------------- the node that asks

std::shared_ptr<const cluster::RouteReader> StoppedMembers::fetch(const std::string& name) {
  if (stop_of(name) == 0 || cluster_.seen_by_others(name)) return nullptr;
  Member& member = members_.try_emplace(name, Member{stop_of(name)}).first->second;
  if (member.incarnation != 0) return member.supplied;
  if (!member.supplier.empty()) return nullptr;
  for (const std::string& node : cluster_.available_peers()) {
    if (!cluster_.has_feature(node, cluster::wire::feature_recovery) || !member.asked.insert(node).second)
      continue;
    member.supplier = node;
    member.request = ++last_request_;
    member.supplied = std::make_shared<cluster::RouteTable>(seed_);
    member.supplied->set_live(supplied_slot, true);
    ask(name, member);
    break;
  }
  return nullptr;
}

std::uint64_t StoppedMembers::supplied_incarnation(const std::string& member) const {
  const auto it = members_.find(member);
  return it == members_.end() || !it->second.supplied ? 0 : it->second.incarnation;
}

void StoppedMembers::ask(const std::string& name, const Member& member) {
  std::string bytes;
  ByteWriter w(bytes);
  write(w, PeerFrame::filters_wanted);
  w.bytes16(name);
  w.u64(member.request);
  w.u64(member.stopped_at);
  (void)cluster_.send_message(member.supplier, std::move(bytes));
}

void StoppedMembers::receive(const std::string& node, ByteReader& r) {
  const auto it = members_.find(std::string(r.bytes16()));
  if (it == members_.end() || it->second.supplier != node || it->second.request != r.u64()) return;
  Member& member = it->second;
  const auto page = static_cast<Page>(r.u8());
  const std::uint64_t incarnation = r.u64();
  for (const std::string_view filter : recovery_wire::read_filters(r))
    member.supplied->add(filter, supplied_slot);
  if (r.ok() && page == Page::more) return ask(it->first, member);
  if (r.ok() && page == Page::last) member.incarnation = incarnation;
  member.supplier.clear();
}

// ---------------------------------------------------------------- the node that supplies

void StoppedMembers::frame(const std::string& node, std::string_view bytes, Now) {
  ByteReader r(bytes);
  read_frame(r) == PeerFrame::filters_wanted ? supply(node, r) : receive(node, r);
}

void StoppedMembers::supply(const std::string& node, ByteReader& r) {
  const std::string name(r.bytes16());
  const std::uint64_t request = r.u64();
  const std::uint64_t stopped_at = r.u64();
  const auto it = members_.find(name);
  const bool knows = it != members_.end() && it->second.incarnation != 0 &&
                     it->second.stopped_at == stopped_at && stop_of(name) == stopped_at;
  Page page = Page::unknown;
  std::string filters;
  if (knows) {
    auto& [scanned_for, position] = it->second.scans[node];
    if (std::exchange(scanned_for, request) != request) position = {};
    page = read_page(name, position, filters);
    if (page == Page::last) it->second.scans.erase(node);
  }
  std::string bytes;
  ByteWriter w(bytes);
  write(w, PeerFrame::filters);
  w.bytes16(name);
  w.u64(request);
  w.u8(static_cast<std::uint8_t>(page));
  w.u64(knows ? it->second.incarnation : 0);
  w.bytes(filters);
  (void)cluster_.send_message(node, std::move(bytes));
}

StoppedMembers::Page StoppedMembers::read_page(const std::string& name, cluster::RoutePosition& at,
                                               std::string& filters) const {
  // Leases share the link.
  constexpr std::size_t page_bytes = 128 * 1024;
  const cluster::RouteWriter* supplied = members_.at(name).supplied.get();
  const Slot slot = supplied != nullptr ? supplied_slot : *cluster_.slot_of(name);
  Budget budget(Budget::scan_slice);
  const auto take = [&](const cluster::RouteRow& row) {
    if (leads_to(row, slot)) ByteWriter(filters).bytes32(row.filter);
    if (filters.size() >= page_bytes) budget.exhaust();
  };
  return (supplied != nullptr ? *supplied : routes_).scan(at, budget, take) ? Page::last : Page::more;
}

}  // namespace meshmq::node
