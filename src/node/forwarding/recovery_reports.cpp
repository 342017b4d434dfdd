#include "node/forwarding/recovery_reports.hpp"

#include <algorithm>

#include "node/contract/absent_nodes.hpp"

namespace meshmq::node {

namespace {

bool holds_hints(const RecoveryTask& task) {
  return task.kind == RecoveryTask::Kind::buffering || task.kind == RecoveryTask::Kind::replaying;
}

}  // namespace

bool RecoveryReports::hints_may_exist() const {
  const auto reports_hints = [](const auto& item) {
    return std::ranges::any_of(item.second.tasks, holds_hints);
  };
  return broken_links_ || std::ranges::any_of(reports_, reports_hints) || absent_nodes_may_resend(cluster_);
}

std::vector<RecoveryTask> RecoveryReports::tasks() const {
  std::vector<RecoveryTask> all;
  for (const auto& [node, report] : reports_) {
    for (const RecoveryTask& task : report.tasks) all.emplace_back(task).node = node;
  }
  return all;
}

std::vector<RecoveryTask> RecoveryReports::lasting_tasks(Now now) {
  std::vector<RecoveryTask> parts;
  list_own(parts);
  for (const auto& [worker, outboxes] : outboxes_)
    parts.insert(parts.end(), outboxes.begin(), outboxes.end());
  std::map<TaskKey, RecoveryTask> sums;
  for (const RecoveryTask& part : parts) {
    // Hints keep their age when their replay begins or pauses.
    const TaskKey key{holds_hints(part) ? RecoveryTask::Kind::buffering : part.kind, part.peer};
    RecoveryTask& sum = sums.try_emplace(key, RecoveryTask{part.kind, part.peer}).first->second;
    sum.bytes += part.bytes;
    sum.sessions += part.sessions;
    sum.bytes_done += part.bytes_done;
  }
  std::erase_if(began_, [&](const auto& item) { return !sums.contains(item.first); });
  std::vector<RecoveryTask> lasting;
  for (auto& [key, task] : sums) {
    if (began_.try_emplace(key, now.mono).first->second + report_after <= now.mono)
      lasting.push_back(std::move(task));
  }
  return lasting;
}

void RecoveryReports::tick(Now now) {
  if (now.mono < next_report_) return;
  next_report_ = now.mono + interval;
  const std::vector<RecoveryTask> current = lasting_tasks(now);
  if (std::exchange(own().tasks, current) != current) tell(cluster_.membership().others());
}

void RecoveryReports::tell(const std::vector<std::string>& nodes) {
  const std::string bytes = recovery_wire::encode(own());
  for (const std::string& node : nodes) {
    if (cluster_.has_feature(node, cluster::wire::feature_recovery)) (void)cluster_.send_message(node, bytes);
  }
}

void RecoveryReports::frame(const std::string& node, std::string_view bytes, Now) {
  if (auto report = recovery_wire::decode(bytes)) reports_[node] = std::move(*report);
}

void RecoveryReports::peer(const PeerEvent& event, Now) {
  if (std::holds_alternative<PeerWent>(event.what)) reports_.erase(event.node);
  if (std::holds_alternative<PeerCame>(event.what) && (own().keeps_routes || !own().tasks.empty()))
    tell({event.node});
}

}  // namespace meshmq::node
