#pragma once
// The route table as operators see it: filters and the names of live nodes.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/cluster.hpp"
#include "cluster/routing/routes.hpp"
#include "node/contract/config.hpp"

namespace meshmq::node {

struct Route {
  std::string filter;
  std::string node;
};

struct FirstRoutes {
  std::vector<Route> routes;
  std::size_t total = 0;  ///< including the omitted routes
};

/// A node's share of a shared group.
struct GroupRoute {
  std::string group;  ///< `$share/<group>/<filter>`
  std::string node;
  std::uint32_t online = 0;
  std::uint32_t members = 0;
};

/// Where a message would be routed. All lists are sorted.
struct MatchedRoutes {
  std::vector<Route> routes;       ///< each node gets it once
  std::vector<GroupRoute> groups;  ///< one member of each gets it
  std::vector<Route> away;         ///< unreachable nodes that get a hint, at QoS 1 and 2
};

struct RouteCounts {
  std::size_t routes = 0;  ///< (filter, node) pairs
  std::size_t topics = 0;  ///< distinct filters
};

/// Each call reads the whole table, unless noted otherwise. Thread rule: one owner.
class RouteListing {
 public:
  RouteListing(const Config& config, const cluster::RouteWriter& routes, const cluster::Cluster& cluster)
      : config_(config), routes_(routes), cluster_(cluster) {}

  /// Sorted by filter, then node. Several groups of a filter on one node, or a group and ordinary
  /// subscribers, are one route.
  std::vector<Route> routes() const { return first_routes(SIZE_MAX, {}).routes; }
  /// Routes whose filter contains `part`, in the form of routes(); only the first `count` are returned.
  FirstRoutes first_routes(std::size_t count, std::string_view part) const;
  /// Routes of one filter, sorted by node. Only the groups are walked.
  std::vector<Route> routes_of(std::string_view filter) const;
  /// Routes of unreachable members, for which hints are stored.
  std::vector<Route> away() const;
  /// Where a message to this topic would go.
  MatchedRoutes match(std::string_view topic) const;
  /// Whether it would go anywhere. Costs one lookup.
  bool has_route(std::string_view topic) const;
  /// The wildcard filters, sorted.
  std::vector<std::string> trie() const;
  /// Walks only the groups, because it is called every few seconds.
  RouteCounts counts() const;
  /// Equal on nodes that have the same routes.
  std::uint64_t digest() const;

 private:
  /// Calls visit(filter or group, node) once for each pair, in no particular order.
  template <class Visit>
  void for_each(Visit&& visit) const;
  template <class Visit>
  void for_each_group(Visit&& visit) const;
  /// Calls visit(node) once for each running node behind the slots.
  template <class Visit>
  void for_each_node(const cluster::SlotSet& slots, Visit&& visit) const;
  std::string_view live_node(cluster::Slot slot) const;

  const Config& config_;
  const cluster::RouteWriter& routes_;
  const cluster::Cluster& cluster_;
};

}  // namespace meshmq::node
