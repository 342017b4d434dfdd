#pragma once
// This node's routes: enters its workers' subscriptions in the route table and replicates them.

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "cluster/replication/replicator.hpp"
#include "cluster/routing/routes.hpp"
#include "node/contract/config.hpp"
#include "node/contract/messages.hpp"

namespace meshmq::node {

/// The first worker that subscribes to a filter creates its row, and the last one deletes it. Thread rule:
/// one owner.
class OwnRoutes {
 public:
  OwnRoutes(const Config& config, cluster::RouteWriter& routes, cluster::Replicator& replicator)
      : config_(config), routes_(routes), replicator_(replicator) {}

  /// While it returns true, no route or group is withdrawn: see SessionReplication::keeps_routes().
  std::function<bool()> defers_removals = [] { return false; };

  void add(const SubscribeRequest& request);
  void remove(const UnrouteRequest& request);
  void set_group(const GroupRequest& request);
  /// Changes of a group's members within one iteration are replicated together.
  void end_of_turn();

 private:
  bool ours(std::string_view filter) const;
  topic::GroupWeight own_weight(std::string_view group) const;

  const Config& config_;
  cluster::RouteWriter& routes_;
  cluster::Replicator& replicator_;
  /// The last replicated weights of the groups that have changed in this iteration.
  std::map<std::string, topic::GroupWeight, std::less<>> told_groups_;
  /// The removals that have been deferred.
  std::set<std::pair<WorkerIndex, std::string>> ended_routes_;
  std::set<std::pair<WorkerIndex, std::string>> ended_groups_;
};

}  // namespace meshmq::node
