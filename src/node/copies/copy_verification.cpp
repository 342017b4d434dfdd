#include "node/copies/copy_verification.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace meshmq::node {

namespace {

void note_silent(cluster::VerifyReport& report, const std::string& node) {
  if (std::ranges::count(report.silent, node) == 0) report.silent.push_back(node);
}

}  // namespace

copy_wire::Verify CopyVerification::begin(OperationId operation, cluster::VerifyReport tables, Now now) {
  const copy_wire::Verify question{context_.random.next()};
  Running& running = running_[question.id] = {operation, std::move(tables)};
  for (const std::string& node : running.report.nodes) {
    if (census_.report_of(node) == nullptr) continue;
    running.heard[node] = now.mono;
    if (node != context_.config.name) context_.send(node, question);
  }
  return question;
}

void CopyVerification::handle(const std::string& home, const copy_wire::Verified& f, Now now) {
  const auto it = running_.find(f.id);
  if (it == running_.end() || !it->second.heard.contains(home)) return;
  Running& running = it->second;
  running.heard[home] = now.mono;
  if (!f.done) return;
  running.heard.erase(home);
  for (const copy_wire::Finding& finding : f.findings) note(running.report, home, finding);
}

void CopyVerification::note(cluster::VerifyReport& report, const std::string& home,
                            const copy_wire::Finding& finding) {
  using Outcome = copy_wire::Finding::Outcome;
  const std::string copy = fmt::format("copy of the sessions of {} at {}", home, finding.keeper);
  if (finding.outcome == Outcome::silent) return note_silent(report, finding.keeper);
  if (finding.outcome != Outcome::compared) return report.busy.push_back(copy + ": not compared in time");
  ++report.copies;
  report.copied_rows += finding.rows;
  if (finding.unequal != 0)
    report.differences.push_back(fmt::format("{}: {} rows differ", copy, finding.unequal));
}

void CopyVerification::advance(Now now) {
  for (auto it = running_.begin(); it != running_.end();) {
    auto& [id, running] = *it++;
    for (auto home = running.heard.begin(); home != running.heard.end();) {
      if (now.mono < home->second + silence_max) {
        ++home;
        continue;
      }
      note_silent(running.report, home->first);
      home = running.heard.erase(home);
    }
    if (!running.heard.empty()) continue;
    context_.ports.verified(running.operation, running.report);
    running_.erase(id);
  }
}

}  // namespace meshmq::node
