#pragma once
// Two nodes that do not hear each other, while a third one hears both.

#include <map>
#include <string>
#include <vector>

#include "node/replication/failover_policy.hpp"
#include "node/replication/replica_reports.hpp"

namespace meshmq::node {

/// Sessions come to a node behind such a cut, and publishers here never learn their routes. That node
/// notices first, the others repeat its report, and this one keeps every message for it. Thread rule: one
/// owner.
class PartialPartitions {
 public:
  /// Nodes notice a crash or a start within this time of each other.
  static constexpr Duration agreement_wait{200};
  /// A cut counts for so long after its last report: the reporter may have died.
  static constexpr Duration echo_wait = std::chrono::seconds(1);

  PartialPartitions(ReplicationContext& context, const ReplicaReports& reports, FailoverPolicy& failover)
      : context_(context), replica_reports_(reports), failover_(failover) {}

  void review(Now now);
  /// The cuts of this node, and those that its peers report of themselves.
  const BrokenLinks& known() const { return known_; }
  /// Members whose routes do not come here.
  std::vector<std::string> partitioned() const;

 private:
  BrokenLinks own_broken(Now now);
  bool may_wake(const std::string& node) const;

  ReplicationContext& context_;
  const ReplicaReports& replica_reports_;
  FailoverPolicy& failover_;
  BrokenLinks known_;
  std::map<std::string, TimePoint> unheard_;  ///< until when
};

}  // namespace meshmq::node
