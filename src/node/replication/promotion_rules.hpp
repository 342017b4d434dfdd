#pragma once
// What a promotion must leave to other nodes, so that nothing happens twice.

#include "node/replication/failover_policy.hpp"
#include "node/replication/held_back_replicas.hpp"
#include "node/replication/replica_reports.hpp"

namespace meshmq::node {

/// Another node is about to report a replica of the same journal that it has held back, and could take that
/// for the best. Only a current replica of a missing member need not wait for it.
bool awaits_rival(const StoredReplica& replica, const ReplicationContext& context,
                  const HeldBackReplicas& held_back);

/// Who has the wills of a promoted replica's clients.
enum class WillHolder : std::uint8_t {
  peers,
  replica,  ///< the primary has stopped, and has published the wills of connected clients
  nobody,   ///< all nodes may have crashed
};

/// Peers keep only the wills of a process that they saw fail. A primary that is running has lost its disk,
/// and the process that wrote the replica decides.
WillHolder holder_of_wills(const StoredReplica& replica, const cluster::Cluster& cluster,
                           const ReplicaReports& reports, const FailoverPolicy& failover);

}  // namespace meshmq::node
