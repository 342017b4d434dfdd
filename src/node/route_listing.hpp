#pragma once
// The route table as operators see it: filters and the names of live nodes.

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/jobs.hpp"
#include "cluster/routing/slot.hpp"
#include "node/contract/config.hpp"
#include "node/contract/fwd.hpp"

namespace meshmq::cluster {
struct RouteRow;
}

namespace meshmq::node {

struct Route {
  std::string filter;
  std::string node;
  friend auto operator<=>(const Route&, const Route&) = default;
};

/// A node's share of a shared group.
struct GroupRoute {
  std::string group;  ///< `$share/<group>/<filter>`
  std::string node;
  std::uint32_t online = 0;
  std::uint32_t members = 0;
  friend auto operator<=>(const GroupRoute&, const GroupRoute&) = default;
};

/// Where a message would be routed.
struct MatchedRoutes {
  std::vector<Route> routes;       ///< each node gets it once
  std::vector<GroupRoute> groups;  ///< one member of each gets it
  std::vector<Route> away;         ///< unreachable nodes that get a hint, at QoS 1 and 2
};

struct RouteCounts {
  std::size_t routes = 0;  ///< (filter, node) pairs
  std::size_t topics = 0;  ///< distinct filters
};

///  Thread rule: one owner.
class RouteListing {
 public:
  RouteListing(const Config& config, const cluster::RouteWriter& routes, const cluster::Cluster& cluster)
      : config_(config), routes_(routes), cluster_(cluster) {}

  using Wanted = std::function<bool(std::string_view filter)>;
  /// The routes of the wanted filters, in no order. Several groups of a filter on one node, or a group and
  /// ordinary subscribers, are one route.
  Cursor<Route> scan(Wanted wanted = {}) const;
  /// The first `count` routes and perhaps more, in no order. `omitted` gets the number of the others at the
  /// end. Routes beyond cluster::FirstFilters take a scan, and start a job that extends those.
  Cursor<Route> first(std::size_t count, std::size_t& omitted, Jobs& jobs) const;
  /// Routes of one filter, sorted by node.
  std::vector<Route> routes_of(std::string_view filter) const;
  /// Where a message to this topic would go, for each matching filter.
  Cursor<MatchedRoutes> match(std::string topic) const;
  /// Whether it would go anywhere. Costs one lookup.
  bool has_route(std::string_view topic) const;
  /// Reads no rows, because it is called every few seconds.
  RouteCounts counts() const;

  // --- for tests and the simulator: each reads the whole table in one step
  /// Sorted by filter, then node.
  std::vector<Route> routes() const;
  /// Routes of unreachable members, for which hints are stored.
  std::vector<Route> away() const;
  /// The wildcard filters, sorted.
  std::vector<std::string> trie() const;
  /// Equal on nodes that have the same routes.
  std::uint64_t digest() const;

 private:
  class FirstRoutes;

  /// By how much counts() exceeds the listed routes of a filter with groups.
  std::size_t overcount(const cluster::RouteRow& row) const;
  /// Calls visit(filter or group, node) once for each pair, in no particular order.
  template <class Visit>
  void for_each(Visit&& visit) const;
  template <class Visit>
  void for_each_group(Visit&& visit) const;
  /// Calls visit(node) once for each running node behind the slots.
  template <class Visit>
  void for_each_node(const cluster::SlotSet& slots, Visit&& visit) const;
  /// Replaces `nodes` with the running nodes behind the slots and groups, sorted.
  void find_nodes(const cluster::RouteRow& row, std::vector<std::string_view>& nodes) const;
  MatchedRoutes destinations(const cluster::RouteRow& row) const;
  std::string_view live_node(cluster::Slot slot) const;

  const Config& config_;
  const cluster::RouteWriter& routes_;
  const cluster::Cluster& cluster_;
};

}  // namespace meshmq::node
