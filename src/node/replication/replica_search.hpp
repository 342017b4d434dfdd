#pragma once
// Whether a client whose session no running node has must wait for it.

#include <set>
#include <string>

#include "node/replication/held_back_replicas.hpp"
#include "node/replication/promotion.hpp"
#include "node/replication/replica_lookups.hpp"
#include "node/replication/replica_reports.hpp"

namespace meshmq::node {

/// The session can be in a replica that is being promoted or held back, or on the disk of a member that has
/// not restarted yet. Replicas are asked, and count as having the session until they answer. Thread rule:
/// one owner.
class ReplicaSearch {
 public:
  ReplicaSearch(ReplicationContext& context, const ReplicaReports& reports, Promotion& promotion,
                HeldBackReplicas& held_back)
      : context_(context), reports_(reports), promotion_(promotion), held_back_(held_back) {}

  /// [cluster.restart_wait] This node has restored its sessions, and the wait for the other members begins.
  void begin_restart_wait(Now now);
  void review(const SessionPlacement& placement);

  /// A replica that is being promoted may have the session.
  bool is_in_promotion(const std::string& client_id, Now now);
  /// After a restart of all nodes, a member that is expected back may have the session.
  bool awaits_primary(const std::string& client_id, Now now);
  /// A replica with everything that `primary` has committed is being promoted.
  bool promotes_current(const std::string& primary) const;

  /// A client of that node waits.
  void want(const std::string& node, const std::string& client_id);
  ReplicaLookups& lookups() { return lookups_; }

 private:
  bool may_have(const std::string& node, const ReplicaInfo& replica, const std::string& client_id, Now now);
  bool is_held_back(const std::string& client_id, Now now);
  void suggest_restart_wait();

  ReplicationContext& context_;
  const ReplicaReports& reports_;
  Promotion& promotion_;
  HeldBackReplicas& held_back_;
  ReplicaLookups lookups_;
  /// Members that were running when this node ended, and whose sessions it has not located since.
  std::set<std::string> late_members_;
  TimePoint restart_wait_ends_{};
  bool has_suggested_ = false;
};

}  // namespace meshmq::node
