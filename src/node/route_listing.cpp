#include "node/route_listing.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/hash.hpp"
#include "broker/contract/queues/lane_name.hpp"
#include "cluster/cluster.hpp"
#include "topic/filter.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::node {

namespace {

std::string_view filter_of(std::string_view key) {
  const auto shared = topic::parse_shared(key);
  return shared ? shared->filter : key;
}

}  // namespace

template <class Visit>
void RouteListing::for_each_node(const cluster::SlotSet& slots, Visit&& visit) const {
  bool own = false;
  slots.for_each([&](cluster::Slot slot) {
    if (slot.value < config_.workers && std::exchange(own, true)) return;
    if (const std::string_view node = live_node(slot); !node.empty()) visit(node);
  });
}

template <class Visit>
void RouteListing::for_each(Visit&& visit) const {
  routes_.for_each([&](std::string_view filter, const cluster::SlotSet& slots) {
    for_each_node(slots, [&](std::string_view node) { visit(filter, node); });
  });
  for_each_group(visit);
}

template <class Visit>
void RouteListing::for_each_group(Visit&& visit) const {
  // A group's destinations are adjacent, and so are this node's among them.
  std::string_view own_group;
  routes_.for_each_group([&](std::string_view group, const cluster::GroupSlot& member) {
    if (member.slot.value < config_.workers && std::exchange(own_group, group) == group) return;
    if (const std::string_view node = live_node(member.slot); !node.empty()) visit(group, node);
  });
}

std::string_view RouteListing::live_node(cluster::Slot slot) const {
  if (slot.value < config_.workers) return config_.name;
  const std::string_view node = cluster_.node_of(slot);
  return cluster_.running(std::string(node)) ? node : std::string_view();
}

void RouteListing::find_nodes(const cluster::RouteRow& row, std::vector<std::string_view>& nodes) const {
  nodes.clear();
  for_each_node(row.slots, [&](std::string_view node) { nodes.push_back(node); });
  for (const auto& group : row.groups) {
    for (const cluster::GroupSlot& member : group.slots) {
      if (const std::string_view node = live_node(member.slot); !node.empty()) nodes.push_back(node);
    }
  }
  std::ranges::sort(nodes);
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
}

Cursor<Route> RouteListing::scan(Wanted wanted) const {
  return {[this, wanted = std::move(wanted), rows = routes_.rows()](Budget& budget, const auto& visit) {
    std::vector<std::string_view> nodes;
    Route route;
    return rows.advance(budget, [&](const cluster::RouteRow& row) {
      if (broker::is_lane(row.filter) || (wanted && !wanted(row.filter))) return;
      find_nodes(row, nodes);
      route.filter = row.filter;
      for (const std::string_view node : nodes) {
        route.node = node;
        visit(route);
      }
    });
  }};
}

std::size_t RouteListing::overcount(const cluster::RouteRow& row) const {
  std::size_t counted = 0;
  const auto count = [&](std::string_view) { ++counted; };
  for (const auto& group : row.groups) {
    cluster::SlotSet slots;
    for (const cluster::GroupSlot& member : group.slots) slots.insert(member.slot);
    for_each_node(slots, count);
  }
  if (broker::is_lane(row.filter)) return counted;
  for_each_node(row.slots, count);
  std::vector<std::string_view> nodes;
  find_nodes(row, nodes);
  return counted - nodes.size();
}

class RouteListing::FirstRoutes {
 public:
  FirstRoutes(const RouteListing& listing, std::size_t count, std::size_t& omitted, Jobs& jobs)
      : listing_(listing),
        first_(listing.routes_.first_filters()),
        count_(count),
        omitted_(omitted),
        jobs_(jobs) {}

  bool operator()(Budget& budget, const Cursor<Route>::Visit& visit) {
    while (!rest_ && found_ < count_ && !budget.exhausted()) {
      const auto next = first_.filters().upper_bound(last_);
      if (next != first_.filters().end() && first_.covers(*next)) {
        read(*next, budget, visit);
      } else if (first_.covers_all()) {
        return true;
      } else {
        rest_ = listing_.scan([last = last_](std::string_view filter) { return filter > last; });
        refill();
      }
    }
    return rest_ ? rest_->advance(budget, visit) : found_ >= count_ && count_others(budget);
  }

 private:
  void read(const std::string& filter, Budget& budget, const Cursor<Route>::Visit& visit) {
    last_ = filter;
    budget.spend(2, filter.size());
    if (broker::is_lane(filter)) return;
    for (const Route& route : listing_.routes_of(filter)) {
      ++found_;
      visit(route);
    }
  }
  bool count_others(Budget& budget) {
    const auto add = [this](const cluster::RouteRow& row) { overcount_ += listing_.overcount(row); };
    if (!listing_.routes_.scan_shared(next_shared_, budget, add)) return false;
    const std::size_t all = listing_.counts().routes;
    omitted_ = all - std::min(all, found_ + overcount_);
    return true;
  }
  void refill() {
    if (!first_.begin_refill(count_)) return;
    jobs_.start("indexing routes", [&index = first_, rows = listing_.routes_.rows()](Budget& budget, Now) {
      if (!rows.advance(budget, [&](const cluster::RouteRow& row) { index.add(row.filter); })) return false;
      index.end_refill();
      return true;
    });
  }

  const RouteListing& listing_;
  cluster::FirstFilters& first_;
  const std::size_t count_;
  std::size_t& omitted_;
  Jobs& jobs_;
  std::string last_;
  std::size_t found_ = 0;
  std::optional<Cursor<Route>> rest_;
  std::size_t next_shared_ = 0;
  std::size_t overcount_ = 0;
};

Cursor<Route> RouteListing::first(std::size_t count, std::size_t& omitted, Jobs& jobs) const {
  return {FirstRoutes(*this, count, omitted, jobs)};
}

std::vector<Route> RouteListing::routes() const {
  std::vector<Route> all = all_rows(scan());
  std::ranges::sort(all);
  return all;
}

std::vector<Route> RouteListing::routes_of(std::string_view filter) const {
  std::vector<std::string_view> nodes;
  find_nodes(routes_.find(filter), nodes);
  std::vector<Route> result;
  result.reserve(nodes.size());
  for (const std::string_view node : nodes) result.push_back({std::string(filter), std::string(node)});
  return result;
}

std::vector<Route> RouteListing::away() const {
  std::vector<Route> result;
  routes_.for_each([&](std::string_view filter, const cluster::SlotSet& slots) {
    slots.for_each([&](cluster::Slot slot) {
      if (!live_node(slot).empty() || broker::is_lane(filter)) return;
      result.push_back({std::string(filter), std::string(cluster_.node_of(slot))});
    });
  });
  return result;
}

MatchedRoutes RouteListing::destinations(const cluster::RouteRow& row) const {
  MatchedRoutes result;
  const std::string filter(row.filter);
  for_each_node(row.slots, [&](std::string_view node) {
    result.routes.push_back({filter, std::string(node)});
  });
  row.slots.for_each([&](cluster::Slot slot) {
    if (live_node(slot).empty()) result.away.push_back({filter, std::string(cluster_.node_of(slot))});
  });
  for (const auto& group : row.groups) {
    std::map<std::string_view, topic::GroupWeight> weights;
    for (const cluster::GroupSlot& member : group.slots) {
      topic::GroupWeight& sum = weights[live_node(member.slot)];
      sum.online += member.weight.online;
      sum.total += member.weight.total;
    }
    for (const auto& [node, sum] : weights) {
      if (!node.empty()) result.groups.push_back({group.name, std::string(node), sum.online, sum.total});
    }
  }
  return result;
}

Cursor<MatchedRoutes> RouteListing::match(std::string topic) const {
  return transformed<MatchedRoutes>(
      routes_.rows(), [this, name = std::move(topic)](const cluster::RouteRow& row) {
        return topic::matches(row.filter, name) ? std::optional(destinations(row)) : std::nullopt;
      });
}

bool RouteListing::has_route(std::string_view topic) const {
  cluster::RouteMatch found;
  routes_.match(topic, found);
  return !found.slots.empty() || !found.away.empty() || found.has_groups();
}

std::vector<std::string> RouteListing::trie() const {
  std::set<std::string> filters;
  for_each([&](std::string_view key, std::string_view) {
    if (topic::has_wildcard(filter_of(key))) filters.emplace(filter_of(key));
  });
  return {filters.begin(), filters.end()};
}

RouteCounts RouteListing::counts() const {
  RouteCounts result;
  routes_.for_each_set([&](const cluster::SlotSet& slots, std::size_t filters) {
    std::size_t nodes = 0;
    for_each_node(slots, [&](std::string_view) { ++nodes; });
    result.routes += nodes * filters;
    if (nodes != 0) result.topics += filters;
  });
  return result;
}

std::uint64_t RouteListing::digest() const {
  std::uint64_t result = 0;
  const auto add = [&](std::string_view key, std::string_view node, std::uint64_t value) {
    result ^= hash_mix(hash_mix(hash_bytes(key), hash_bytes(node)), value);
  };
  for_each([&](std::string_view key, std::string_view node) { add(key, node, 0); });
  std::map<std::pair<std::string_view, std::string_view>, topic::GroupWeight> weights;
  routes_.for_each_group([&](std::string_view group, const cluster::GroupSlot& member) {
    topic::GroupWeight& sum = weights[{group, live_node(member.slot)}];
    sum.online += member.weight.online;
    sum.total += member.weight.total;
  });
  for (const auto& [key, sum] : weights) {
    add(key.first, key.second, std::uint64_t{sum.online} << 32 | sum.total);
  }
  return result;
}

}  // namespace meshmq::node
