#include "node/replication/replica_verification.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace meshmq::node {

namespace {

void note_silent(cluster::VerifyReport& report, const std::string& node) {
  if (std::ranges::count(report.silent, node) == 0) report.silent.push_back(node);
}

}  // namespace

replica_wire::Verify ReplicaVerification::begin(OperationId operation, cluster::VerifyReport tables,
                                                Now now) {
  const replica_wire::Verify question{context_.random.next()};
  Running& running = running_[question.id] = {operation, std::move(tables)};
  for (const std::string& node : running.report.nodes) {
    if (replica_reports_.report_of(node) == nullptr) continue;
    running.heard[node] = now.mono;
    if (node != context_.config.name) context_.send(node, question);
  }
  return question;
}

void ReplicaVerification::handle(const std::string& primary, const replica_wire::Verified& f, Now now) {
  const auto it = running_.find(f.id);
  if (it == running_.end() || !it->second.heard.contains(primary)) return;
  Running& running = it->second;
  running.heard[primary] = now.mono;
  if (!f.done) return;
  running.heard.erase(primary);
  for (const replica_wire::Finding& finding : f.findings) note(running.report, primary, finding);
}

void ReplicaVerification::note(cluster::VerifyReport& report, const std::string& primary,
                               const replica_wire::Finding& finding) {
  using Outcome = replica_wire::Finding::Outcome;
  const std::string replica =
      fmt::format("replica of the sessions of {} on {}", primary, finding.replica_node);
  if (finding.outcome == Outcome::silent) return note_silent(report, finding.replica_node);
  if (finding.outcome != Outcome::compared) return report.busy.push_back(replica + ": not compared in time");
  ++report.copies;
  report.copied_rows += finding.rows;
  if (finding.unequal != 0)
    report.differences.push_back(fmt::format("{}: {} rows differ", replica, finding.unequal));
}

void ReplicaVerification::advance(Now now) {
  for (auto it = running_.begin(); it != running_.end();) {
    auto& [id, running] = *it++;
    for (auto primary = running.heard.begin(); primary != running.heard.end();) {
      if (now.mono < primary->second + silence_max) {
        ++primary;
        continue;
      }
      note_silent(running.report, primary->first);
      primary = running.heard.erase(primary);
    }
    if (!running.heard.empty()) continue;
    context_.ports.verified(running.operation, running.report);
    running_.erase(id);
  }
}

}  // namespace meshmq::node
