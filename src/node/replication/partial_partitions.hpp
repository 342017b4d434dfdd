#pragma once
// Partial partitions: two nodes cannot reach each other, while a third reaches both.

#include <map>
#include <string>
#include <vector>

#include "node/replication/failover_policy.hpp"
#include "node/replication/replica_reports.hpp"

namespace meshmq::node {

/// If sessions move to a node behind a broken link, publishers here never learn their routes. That node
/// notices first, the others relay its report, and this one stores every message as a hint for it. Thread
/// rule: one owner.
class PartialPartitions {
 public:
  /// Nodes notice a crash or a start within this time of each other.
  static constexpr Duration agreement_wait{200};
  /// A broken link is assumed for this long after its last report: the reporter may have died.
  static constexpr Duration echo_wait = std::chrono::seconds(1);

  PartialPartitions(ReplicationContext& context, const ReplicaReports& reports, FailoverPolicy& failover)
      : context_(context), replica_reports_(reports), failover_(failover) {}

  /// A report of that node has arrived.
  void heard_from(const std::string& node);
  /// Something has changed that cannot wait for the next tick.
  bool needs_review() const;
  void review(Now now);
  /// This node's broken links, and those that its peers report as their own.
  const BrokenLinks& known() const { return known_; }
  /// Members whose routes do not reach this node.
  std::vector<std::string> partitioned() const;

 private:
  struct Partition {
    TimePoint until{};
    /// The running node whose reports would show it if the link were still broken; empty: there is none.
    std::string witness;
    bool reported = false;  ///< some node still reports the link as broken
  };

  BrokenLinks own_broken(Now now);
  bool may_fail_over(const std::string& node) const;
  bool has_lost_witness(const std::string& node, const Partition& partition) const;
  bool has_ended(const std::string& node, const Partition& partition, Now now) const;

  ReplicationContext& context_;
  const ReplicaReports& replica_reports_;
  FailoverPolicy& failover_;
  BrokenLinks known_;
  std::map<std::string, Partition> partitions_;
};

}  // namespace meshmq::node
