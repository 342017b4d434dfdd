#pragma once
// A worker's answers to operators' queries.

#include "node/contract/worker_context.hpp"
#include "node/worker_routing.hpp"

namespace meshmq::node {

/// The worker's side of WorkerQueries: one QueryReply for each Query. Thread rule: one owner.
class WorkerReports {
 public:
  WorkerReports(const WorkerContext& worker, WorkerRouting& routing) : worker_(worker), routing_(routing) {}

  void handle(const Query& query, Now now);
  void handle(const PlacementChanged& m, Now) { replica_nodes_ = m.now->replica_nodes; }

 private:
  void explain(const Query& query, QueryReply& reply, Now now);
  void count(QueryReply& reply);
  /// False: the answer comes later.
  bool change_subscriptions(const Query& query, QueryReply& reply);

  const WorkerContext worker_;
  WorkerRouting& routing_;
  std::vector<std::string> replica_nodes_;
};

}  // namespace meshmq::node
