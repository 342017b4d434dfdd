#pragma once
// Which nodes can hold a replica of this node's journal.

#include <string>
#include <vector>

#include "node/replication/replica_reports.hpp"
#include "node/replication/replication_streams.hpp"

namespace meshmq::node {

/// The preferred ones come first.
std::vector<std::string> replica_candidates(const ReplicationContext& context, const ReplicaReports& reports,
                                            const ReplicationStreams& streams);

}  // namespace meshmq::node
