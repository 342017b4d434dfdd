// The part of SessionReplication that decides which sessions a starting node owns, and winds up a stop.

#include "node/replication/session_replication.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "broker/contract/queues/lane_name.hpp"
#include "node/replication/promotion_rules.hpp"
#include "node/replication/rack_order.hpp"

namespace meshmq::node {

bool SessionReplication::owns(std::string_view key) {
  const auto kind = static_cast<broker::RowKind>(ByteReader(key).u8());
  return kind >= broker::RowKind::position && kind <= broker::RowKind::replica;
}

bool SessionReplication::load(std::string_view key, std::string_view value) {
  ByteReader name(key);
  const auto kind = static_cast<broker::RowKind>(name.u8());
  ByteReader r(value);
  if (r.u8() != broker::journal_row_version) return false;
  if (kind == broker::RowKind::replica) return held_.load(name.u64(), r);
  return kind == broker::RowKind::position ? streams_.load(r) : replica_reports_.load(r);
}

void SessionReplication::loaded(bool damaged, Now now) {
  if (context_.ports.journal_disk() == nullptr) return;
  held_.loaded(damaged);
  if (damaged) streams_.distrust_disk();
  damaged_ = damaged;
  replicated_at_ = now.mono;
  stage_ = Stage::asking;
  moves_.suspend();
  context_.cluster.quorum().settled() && context_.cluster.contact().awaited(now).empty()
      ? serve(now)
      : hold_for_restored(context_.journal.size() != 0);
  report();
  review(now);
}

void SessionReplication::pause() {
  if (stage_ != Stage::serving) return;
  stage_ = Stage::asking;
  interrupted_ = promotion_.busy();
  damaged_ = awaits_promotion_ = false;
  streams_.pause();
  moves_.suspend();
  hold_for_restored(true);
  context_.changed = true;
}

bool SessionReplication::is_missing(const std::string& node) const {
  if (!replica_reports_.any_durable() || context_.cluster.running(node)) return false;
  SessionPlacement found;
  locate_absent(node, found);
  return !found.missing.empty();
}

void SessionReplication::settle(Now now) {
  if (!asking_since_) return;
  const cluster::Quorum& quorum = context_.cluster.quorum();
  if (!quorum.settled() || (quorum.enabled() && !context_.cluster.is_in_sync())) {
    asking_since_ = now.mono;
    return;
  }
  const Duration waited = now.mono - *asking_since_;
  const Duration timeout = context_.config.start_wait;
  const std::string promoter = replica_reports_.promoter_of(context_.config.name);
  // Time counts only while the promoting node has no room, so that its disk cannot block both copies.
  if (stage_ == Stage::asking && has_room(promoter)) promoter_healthy_at_ = now.mono;
  const TimePoint deadline =
      std::max(*asking_since_, promoter_healthy_at_) + timeout + context_.config.extra_replay_wait();
  if (stage_ == Stage::giving_up) {
    if (deadline + broker::SessionJournal::disk_timeout <= now.mono) serve(now);
    return;
  }
  const bool all_known = (quorum.enabled() || context_.cluster.contact().awaited(now).empty()) &&
                         replica_reports_.all_have_reported() &&
                         !replica_reports_.is_contested(context_.config.name);
  if (!all_known && waited < timeout) return;
  // Serving now would leave two of each session, to be merged one by one.
  if (!promoter.empty() && (has_room(promoter) || now.mono < deadline || quorum.enabled())) {
    if (waited >= timeout) context_.log.mark(marks::start_awaits_promotion);
    if (std::exchange(awaits_promotion_, true)) return;
    review_due_ = true;
    return context_.log.info("Waiting for the failover of this node's sessions to finish");
  }
  LogPosition start = streams_.start();
  // A damaged disk may still have what an inexact replica lacks.
  if (damaged_) start.batch = UINT64_MAX;
  if (interrupted_ || !replica_reports_.is_promoted(start)) {
    if (!holding_ || peers_buffers_.is_over(now)) serve(now);
    return;
  }
  // The new owner may have been alone: this disk is the only backup until it has a replica.
  const bool syncing =
      std::ranges::any_of(replica_reports_.reports(), [](const auto& item) { return item.second.syncing; });
  if (syncing && waited < ReplicationStreams::replica_timeout) return;
  context_.log.info("{} sessions on this disk have failed over to another node", context_.journal.size());
  context_.log.mark(marks::restored_sessions_discarded);
  stage_ = Stage::giving_up;
  context_.journal.discard_restored();
  context_.journal.await_workers([this](Now at) { serve(at); });
}

void SessionReplication::serve(Now now) {
  if (std::exchange(stage_, Stage::serving) == Stage::serving) return;
  streams_.begin(now);
  has_served_ = true;
  review_due_ = true;
  hold_for_restored(false);
  assign_wills();
  moves_.resume(now);
}

void SessionReplication::hold_for_restored(bool on) {
  if (std::exchange(holding_, on) != on)
    tell_workers(context_.ports, context_.config.workers, HoldForRestored{on});
}

void SessionReplication::assign_wills() {
  if (std::exchange(wills_assigned_, true) || context_.journal.size() == 0) return;
  tell_workers(context_.ports, context_.config.workers, AssignWills{replica_reports_.has_survivor()});
}

void SessionReplication::clients_are_gone() {
  handover_ends_ = now_.mono + context_.config.handover_wait;
  if (streams_.chosen().empty()) return;
  awaits_disconnections_ = true;
  context_.journal.await_workers([this](Now) {
    awaits_disconnections_ = false;
    streams_.allow_closing();
  });
}

bool SessionReplication::is_undisputed() const {
  // A member that is missing may have a replica from before this node lost its disk.
  return stage_ == Stage::serving && told_ && told_->complete && !promotion_.busy();
}

/// A client asks for the failover of its session, but nobody would for a lane that the handover has left.
/// The node has the unused part of cluster.handover_wait to return, which spares the copy of a failover.
void SessionReplication::give_up_lanes() {
  const Config& config = context_.config;
  if (config.handover_wait == Duration(0) || context_.cluster.available_peers().empty() ||
      !failover_.request(config.name, now_))
    return;
  if (std::ranges::any_of(moves_.client_ids(), [](const std::string& id) { return broker::is_lane(id); }))
    context_.broadcast(replica_wire::Promote{config.name, std::max(handover_ends_ - now_.mono, Duration(0))});
}

bool SessionReplication::wind_up() {
  ending_ = true;
  if (stage_ == Stage::serving) give_up_lanes();
  for (const auto& [id, replica] : held_.all()) {
    const bool outdated =
        context_.cluster.announced_shutdown(replica.primary) && replica_reports_.is_outdated(replica);
    if (outdated || context_.cluster.running(replica.primary)) held_.mark_left_behind(id);
  }
  const std::vector<std::string> available = context_.cluster.available_peers();
  return promotion_.busy() || std::ranges::any_of(held_.all(), [&](const auto& item) {
           return item.second.state == ReplicaInfo::State::streaming &&
                  std::ranges::count(available, item.second.primary) != 0 &&
                  (!item.second.exact || is_building_replica(item.second.primary));
         });
}

/// Or is about to, because a node that keeps running has room for one.
bool SessionReplication::is_building_replica(const std::string& primary) const {
  const replica_wire::Report* report = replica_reports_.report_of(primary);
  if (report == nullptr || report->syncing ||
      !context_.cluster.has_feature(primary, cluster::wire::feature_last_replica))
    return true;
  return std::ranges::any_of(context_.cluster.available_peers(),
                             [&](const std::string& node) { return node != primary && has_room(node); });
}

bool SessionReplication::promote_held_replicas() {
  const cluster::Cluster& cluster = context_.cluster;
  bool pending = promotion_.busy();
  for (const auto& [id, replica] : held_.all()) {
    const std::string& primary = replica.primary;
    if (cluster.running(primary) || cluster.seen_by_others(primary) || cluster.announced_shutdown(primary))
      continue;
    if (replica.is_usable() && promote_replica(primary)) pending = true;
  }
  return pending;
}

}  // namespace meshmq::node
