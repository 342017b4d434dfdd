#pragma once
// `cluster verify` for replicas: the node that was asked collects the findings of all primaries.

#include <cstdint>
#include <map>
#include <string>

#include "cluster/contract/verify_report.hpp"
#include "node/replication/replica_reports.hpp"

namespace meshmq::node {

/// A large journal takes long, so its primary reports progress after each page. Thread rule: one owner.
class ReplicaVerification {
 public:
  static constexpr Duration silence_max = std::chrono::seconds(5);

  ReplicaVerification(ReplicationContext& context, const ReplicaReports& reports)
      : context_(context), replica_reports_(reports) {}

  /// Extends the report on the tables, and ends in ControlPorts::verified(). Returns the request that this
  /// node must answer too.
  replica_wire::Verify begin(OperationId operation, cluster::VerifyReport tables, Now now);
  void handle(const std::string& primary, const replica_wire::Verified& f, Now now);
  void advance(Now now);

 private:
  struct Running {
    OperationId operation;
    cluster::VerifyReport report;
    std::map<std::string, TimePoint> heard{};  ///< primaries that have not finished
  };

  static void note(cluster::VerifyReport& report, const std::string& primary,
                   const replica_wire::Finding& finding);

  ReplicationContext& context_;
  const ReplicaReports& replica_reports_;
  std::map<std::uint64_t, Running> running_;
};

}  // namespace meshmq::node
