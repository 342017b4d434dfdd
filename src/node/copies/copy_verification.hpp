#pragma once
// `cluster verify` for copies: the node that was asked gathers what each home has found.

#include <cstdint>
#include <map>
#include <string>

#include "cluster/verify_report.hpp"
#include "node/copies/copy_census.hpp"

namespace meshmq::node {

/// A large journal takes long, so its home says after each page that it is still at work. Thread rule: one
/// owner.
class CopyVerification {
 public:
  static constexpr Duration silence_max = std::chrono::seconds(5);

  CopyVerification(CopyContext& context, const CopyCensus& census) : context_(context), census_(census) {}

  /// Adds to what the tables have shown, and ends in ControlPorts::verified(). Returns the question that
  /// this node has to answer too.
  copy_wire::Verify begin(OperationId operation, cluster::VerifyReport tables, Now now);
  void handle(const std::string& home, const copy_wire::Verified& f, Now now);
  void advance(Now now);

 private:
  struct Running {
    OperationId operation;
    cluster::VerifyReport report;
    std::map<std::string, TimePoint> heard{};  ///< homes that are not done
  };

  static void note(cluster::VerifyReport& report, const std::string& home, const copy_wire::Finding& finding);

  CopyContext& context_;
  const CopyCensus& census_;
  std::map<std::uint64_t, Running> running_;
};

}  // namespace meshmq::node
