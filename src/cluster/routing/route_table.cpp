#include "cluster/routing/route_table.hpp"

#include <algorithm>
#include <vector>

#include "topic/shared_filter.hpp"

namespace meshmq::cluster {

namespace {

/// The filter within `$share/<group>/<filter>`; empty if the name has another form.
std::string_view filter_of(std::string_view group) {
  const auto shared = topic::parse_shared(group);
  return shared ? shared->filter : std::string_view();
}

bool is_packed(std::string_view filter) {
  return filter.size() <= PackedMap::key_bytes_max && !topic::has_wildcard(filter);
}

bool is_internal_topic(std::string_view filter) {
  return filter.starts_with(std::string_view("$\0", 2));
}

}  // namespace

RouteTable::Row RouteTable::unpack(std::string_view value) {
  return value.empty() ? Row() : take_packed<Row>(value);
}

RouteTable::Row RouteTable::row_of(std::string_view filter) const {
  if (is_packed(filter)) return unpack(topics_.find(filter));
  if (const std::string_view value = common_filters_.find(filter); !value.empty()) return unpack(value);
  const Row* row = filters_.find(filter);
  return row == nullptr ? Row() : *row;
}

void RouteTable::insert(std::string_view filter, Row row) {
  if (is_packed(filter)) return topics_.set(filter, as_packed(row));
  if (!common_filters_.offer(filter, as_packed(row))) filters_.insert(filter).first = row;
}

void RouteTable::store(std::string_view filter, Row row) {
  if (row.empty()) first_->remove(filter);
  const std::string_view value = row.empty() ? std::string_view() : as_packed(row);
  if (is_packed(filter)) return topics_.set(filter, value);
  if (common_filters_.update(filter, value)) return;
  Row* stored = filters_.find(filter);
  if (stored == nullptr) {
    if (!row.empty()) insert(filter, row);
  } else if (row.empty()) {
    common_filters_.forget(filter);
    filters_.erase(filter);
  } else {
    *stored = row;
  }
}

void RouteTable::prefetch_rows(std::span<const std::string_view> filters) const {
  if (filters.empty()) return;
  // A snapshot lists one map after the other, so the first filter stands for all.
  if (is_packed(filters.front())) return topics_.prefetch_rows(filters);
  common_filters_.prefetch_rows(filters);
}

void RouteTable::match(std::string_view topic, RouteMatch& out) const {
  const auto take = [&](const Row& row) __attribute__((always_inline)) {
    out.slots.unite(sets_.get(row.slots));
    if (row.groups != 0) groups_.match(row.groups, live_, out);
  };
  if (const std::string_view value = topics_.find(topic); !value.empty()) take(unpack(value));
  common_filters_.match(topic, [&](std::string_view value) { take(unpack(value)); });
  if (!filters_.empty()) filters_.match(topic, take);
  if (some_away_) {
    out.away.unite(out.slots);
    out.away.intersect(away_);
  }
  out.slots.intersect(live_);
}

bool RouteTable::match_group(std::string_view group, RouteMatch& out) const {
  const Row row = row_of(filter_of(group));
  return row.groups != 0 && groups_.match(row.groups, group, live_, out);
}

bool RouteTable::add(std::string_view filter, Slot slot) {
  Row row = row_of(filter);
  if (sets_.get(row.slots).contains(slot)) return false;
  const bool is_new = row.empty();
  if (is_internal_topic(filter)) internal_.emplace(filter);
  row.slots = sets_.with(row.slots, slot);
  if (is_new) {
    first_->add(filter);
    insert(filter, row);
  } else {
    store(filter, row);
  }
  return true;
}

bool RouteTable::remove(std::string_view filter, Slot slot) {
  Row row = row_of(filter);
  if (!sets_.get(row.slots).contains(slot)) return false;
  row.slots = sets_.without(row.slots, slot);
  if (row.slots == 0 && is_internal_topic(filter)) internal_.erase(std::string(filter));
  store(filter, row);
  return true;
}

void RouteTable::for_each(const std::function<void(std::string_view, const SlotSet&)>& visit) const {
  const auto take = [&](std::string_view filter, const Row& row) {
    if (row.slots != 0) visit(filter, sets_.get(row.slots));
  };
  const auto packed = [&](std::string_view filter, std::string_view value) { take(filter, unpack(value)); };
  topics_.for_each(packed);
  common_filters_.for_each(packed);
  filters_.for_each(take);
}

bool RouteTable::scan(RoutePosition& at, Budget& budget, const Cursor<RouteRow>::Visit& visit) const {
  const auto take = [&](std::string_view filter, const Row& row) {
    visit({filter, sets_.get(row.slots), groups_.groups_of(row.groups)});
  };
  const auto packed = [&](std::string_view filter, std::string_view value) { take(filter, unpack(value)); };
  return topics_.scan(at.topics, budget, packed) && common_filters_.scan(at.common_filters, budget, packed) &&
         filters_.scan(at.filters, budget, take);
}

bool RouteTable::scan_shared(std::size_t& next, Budget& budget, const Cursor<RouteRow>::Visit& visit) const {
  for (; next < groups_.id_limit() && !budget.exhausted(); ++next) {
    const auto& groups = groups_.groups_of(static_cast<GroupListId>(next));
    budget.spend(1 + groups.size());
    if (!groups.empty()) visit(find(filter_of(groups.front().name)));
  }
  return next == groups_.id_limit();
}

RouteRow RouteTable::find(std::string_view filter) const {
  const Row row = row_of(filter);
  return {filter, sets_.get(row.slots), groups_.groups_of(row.groups)};
}

void RouteTable::for_each_set(const std::function<void(const SlotSet&, std::size_t)>& visit) const {
  std::vector<SlotSet> internal;
  internal.reserve(internal_.size());
  for (const std::string& filter : internal_) internal.push_back(slots_of(filter));
  sets_.for_each([&](const SlotSet& slots, std::size_t filters) {
    visit(slots, filters - static_cast<std::size_t>(std::ranges::count(internal, slots)));
  });
  for (const auto& [destinations, groups] : groups_.counts()) {
    SlotSet slots;
    for (const Slot slot : destinations) slots.insert(slot);
    visit(slots, groups);
  }
}

SlotSet RouteTable::slots_of(std::string_view filter) const {
  return sets_.get(row_of(filter).slots);
}

bool RouteTable::set_group(std::string_view group, const GroupSlot& slot) {
  if (slot.weight == group_weight(group, slot.slot)) return false;
  const std::string_view filter = filter_of(group);
  if (filter.empty()) return false;
  Row row = row_of(filter);
  if (row.empty()) first_->add(filter);
  row.groups = groups_.set(row.groups, group, slot);
  store(filter, row);
  return true;
}

topic::GroupWeight RouteTable::group_weight(std::string_view group, Slot slot) const {
  const Row row = row_of(filter_of(group));
  const GroupSlot* found = groups_.find(row.groups, group, slot);
  return found == nullptr ? topic::GroupWeight() : found->weight;
}

void RouteTable::for_each_group(const std::function<void(std::string_view, const GroupSlot&)>& visit) const {
  groups_.for_each(visit);
}

void RouteTable::set_live(Slot slot, bool live) {
  if (live) {
    live_.insert(slot);
    away_.erase(slot);
  } else {
    if (live_.contains(slot)) away_.insert(slot);
    live_.erase(slot);
  }
  some_away_ = !away_.empty();
}

}  // namespace meshmq::cluster
