#include "cluster/routing/group_table.hpp"

#include <algorithm>
#include <tuple>

namespace meshmq::cluster {

void GroupTable::count(const Group& group, bool add) {
  if (group.slots.empty()) return;
  std::vector<Slot> slots;
  slots.reserve(group.slots.size());
  for (const GroupSlot& member : group.slots) slots.push_back(member.slot);
  if (add) {
    ++counts_[slots];
  } else if (--counts_[slots] == 0) {
    counts_.erase(slots);
  }
}

void GroupTable::set_slot(Group& group, const GroupSlot& slot) {
  std::erase_if(group.slots, [&](const GroupSlot& s) { return s.slot == slot.slot; });
  if (slot.weight.total == 0) return;
  const auto before = [](const GroupSlot& a, const GroupSlot& b) {
    return std::tie(a.rank, a.slot) < std::tie(b.rank, b.slot);
  };
  group.slots.insert(std::upper_bound(group.slots.begin(), group.slots.end(), slot, before), slot);
}

std::size_t GroupTable::position_of(const List& list, std::string_view name) const {
  for (std::size_t i = 0; i < std::min(list.size(), unindexed); ++i) {
    if (list[i].name == name) return i;
  }
  const auto it = positions_.find(name);
  return it == positions_.end() ? list.size() : it->second;
}

void GroupTable::remove(List& list, std::size_t position) {
  positions_.erase(list[position].name);
  if (position + 1 < list.size()) {
    positions_.erase(list.back().name);
    list[position] = std::move(list.back());
    if (position >= unindexed) positions_[list[position].name] = position;
  }
  list.pop_back();
}

GroupListId GroupTable::set(GroupListId id, std::string_view name, const GroupSlot& slot) {
  if (id == 0) {
    if (free_.empty()) {
      id = static_cast<GroupListId>(lists_.size());
      lists_.emplace_back();
    } else {
      id = free_.back();
      free_.pop_back();
    }
  }
  List& list = lists_[id];
  const std::size_t position = position_of(list, name);
  if (position == list.size()) {
    list.push_back({std::string(name), {}});
    if (position >= unindexed) positions_.emplace(name, position);
  }
  Group& group = list[position];
  count(group, /*add=*/false);
  set_slot(group, slot);
  count(group, /*add=*/true);
  if (group.slots.empty()) remove(list, position);
  if (!list.empty()) return id;
  free_.push_back(id);
  return 0;
}

const GroupSlot* GroupTable::find(GroupListId id, std::string_view name, Slot slot) const {
  const std::size_t position = position_of(lists_[id], name);
  if (position == lists_[id].size()) return nullptr;
  const std::vector<GroupSlot>& slots = lists_[id][position].slots;
  const auto it = std::ranges::find(slots, slot, &GroupSlot::slot);
  return it == slots.end() ? nullptr : &*it;
}

void GroupTable::append(const Group& group, const SlotSet& live, RouteMatch& out) {
  out.begin_group(group.name);
  for (const GroupSlot& slot : group.slots) {
    if (live.contains(slot.slot)) out.add_to_group(slot);
  }
  out.end_group();
}

void GroupTable::match(GroupListId id, const SlotSet& live, RouteMatch& out) const {
  for (const Group& group : lists_[id]) append(group, live, out);
}

bool GroupTable::match(GroupListId id, std::string_view name, const SlotSet& live, RouteMatch& out) const {
  const std::size_t position = position_of(lists_[id], name);
  if (position == lists_[id].size()) return false;
  append(lists_[id][position], live, out);
  return true;
}

}  // namespace meshmq::cluster
