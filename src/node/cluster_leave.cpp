#include "node/cluster_leave.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/contract/queues/lane_name.hpp"

namespace meshmq::node {

void ClusterLeave::begin(OperationId operation, Now now) {
  if (operation_)
    return node_.ports.operation_done(operation, fail(Errc::already_exists, "this node is already leaving"));
  operation_ = operation;
  if (node_.config.handover_wait == Duration(0) || node_.cluster.available_peers().empty()) return leave(now);
  node_.succession.announce_leaving(true);
  node_.moves.decline_offers(true);
  promoting_ = true;
  deadline_ = now.mono + node_.config.handover_wait;
  tick(now);
}

void ClusterLeave::tick(Now now) {
  if (!operation_) return;
  if (promoting_) {
    if (deadline_ <= now.mono) return refuse("the replica of a failed node");
    if (awaits_promotion()) return;
    promoting_ = false;
    lanes_.emplace(node_.config, node_.cluster, node_.moves, node_.log);
    lanes_->begin(deadline_ - now.mono, now, SessionHandover::Scope::lanes_and_promoted);
  }
  if (lanes_) {
    if (!lanes_->advance(now)) return;
    if (sink_backlog(now) != 0) return refuse("the backlogs of sinks");
    if (std::ranges::any_of(node_.moves.client_ids(), broker::is_queue_lane))
      return refuse("declared queues");
    if (std::ranges::any_of(node_.moves.client_ids(), broker::is_stream_lane)) return refuse("streams");
    lanes_.reset();
    deadline_ = now.mono + node_.config.handover_wait;
  }
  draining_ = draining_ || hand_over_hints(now);
  if (draining_) return drain_groups(now) ? leave(now) : void();
  if (deadline_ <= now.mono) refuse("buffered messages");
}

OperationId ClusterLeave::end() {
  draining_ = false;
  lanes_.reset();
  node_.succession.reset();
  on_end();
  node_.moves.decline_offers(node_.evacuation.status().what == Shedding::evacuation);
  return *std::exchange(operation_, std::nullopt);
}

void ClusterLeave::leave(Now now) {
  notice_ = describe_remains(now);
  node_.cluster.leave(end(), now);
}

void ClusterLeave::refuse(std::string_view what) {
  node_.succession.announce_leaving(false);
  const std::string why = fmt::format(
      "{} could not be handed over within cluster.handover_wait. Try again, or set that key to 0 to leave "
      "without a handover",
      what);
  node_.ports.operation_done(end(), fail(Errc::unreachable, why));
}

std::uint64_t ClusterLeave::sink_backlog(Now now) const {
  std::uint64_t records = 0;
  for (const SinkStatus& sink : node_.integration.sinks(now)) records += sink.backlog;
  return records;
}

std::string ClusterLeave::describe_remains(Now now) const {
  std::string text;
  const auto sessions = std::ranges::count_if(node_.moves.client_ids(),
                                              [](const std::string& id) { return !broker::is_lane(id); });
  if (sessions != 0) {
    text = fmt::format(
        "{} session{} left the cluster with this node. `cluster evacuate start` moves sessions to other "
        "nodes before a leave.\n",
        sessions, sessions == 1 ? "" : "s");
  }
  if (const std::uint64_t records = sink_backlog(now); records != 0)
    text += fmt::format("{} records for sinks remain on this node.\n", records);
  if (std::ranges::any_of(node_.moves.client_ids(), broker::is_queue_lane))
    text += "The messages of the queues that this node serves remain on it.\n";
  if (std::ranges::any_of(node_.moves.client_ids(), broker::is_stream_lane))
    text += "The messages of the streams that this node serves remain on it.\n";
  const bool handed_over =
      node_.config.handover_wait != Duration(0) && !node_.succession.candidates().empty();
  if (!handed_over && !node_.cluster.everybody_runs())
    text += "Any messages buffered for unreachable members were not handed over.\n";
  return text;
}

}  // namespace meshmq::node
