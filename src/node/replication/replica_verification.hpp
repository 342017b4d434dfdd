#pragma once
// `cluster verify` for copies: the node that was asked gathers what each home has found.

#include <cstdint>
#include <map>
#include <string>

#include "cluster/contract/verify_report.hpp"
#include "node/replication/replica_reports.hpp"

namespace meshmq::node {

/// A large journal takes long, so its home says after each page that it is still at work. Thread rule: one
/// owner.
class ReplicaVerification {
 public:
  static constexpr Duration silence_max = std::chrono::seconds(5);

  ReplicaVerification(ReplicationContext& context, const ReplicaReports& reports)
      : context_(context), replica_reports_(reports) {}

  /// Adds to what the tables have shown, and ends in ControlPorts::verified(). Returns the question that
  /// this node has to answer too.
  replica_wire::Verify begin(OperationId operation, cluster::VerifyReport tables, Now now);
  void handle(const std::string& primary, const replica_wire::Verified& f, Now now);
  void advance(Now now);

 private:
  struct Running {
    OperationId operation;
    cluster::VerifyReport report;
    std::map<std::string, TimePoint> heard{};  ///< homes that are not done
  };

  static void note(cluster::VerifyReport& report, const std::string& primary,
                   const replica_wire::Finding& finding);

  ReplicationContext& context_;
  const ReplicaReports& replica_reports_;
  std::map<std::uint64_t, Running> running_;
};

}  // namespace meshmq::node
