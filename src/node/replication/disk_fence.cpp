#include "node/replication/disk_fence.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::node {

void DiskFence::tick(Now now) {
  measure_stall(now);
  switch (stage_) {
    case Stage::serving:
      if (should_fence()) close_clients(now);
      break;
    case Stage::closing:
      if (stage_ends_ <= now.mono) should_fence() ? fence() : serve();
      break;
    case Stage::fenced:
      if (stalled_ == Duration(0) || config_.disk_stall_timeout == Duration(0)) rejoin(now);
      break;
    case Stage::rejoining:
      if (stage_ends_ <= now.mono || cluster_.contact().awaited(now).empty()) serve();
      break;
  }
}

void DiskFence::measure_stall(Now now) {
  // Time during which the whole process was suspended says nothing about the disk.
  const Duration step =
      std::min<Duration>(now.mono - std::exchange(ticked_at_, now.mono), std::chrono::seconds(1));
  const StoreWriter& writer = journal_.writer();
  const bool progress = std::exchange(durable_, writer.durable()) != writer.durable();
  // A full disk responds, and failing over would only fill the next one.
  stalled_ = progress || writer.idle() || writer.failing() ? Duration(0) : stalled_ + step;
}

bool DiskFence::should_fence() const {
  const Duration timeout = config_.disk_stall_timeout;
  if (timeout == Duration(0) || stalled_ < timeout || journal_.size() == 0) return false;
  return std::ranges::any_of(replication_.streams().replica_nodes(),
                             [this](const std::string& node) { return replication_.has_room(node); });
}

void DiskFence::close_clients(Now now) {
  log_.error(
      "A disk write has hung for {} s (cluster.disk_stall_timeout): disconnecting from clients and other "
      "nodes, so that {} sessions fail over",
      stalled_.count() / 1000, journal_.size());
  tell_workers(ports_, config_.workers, FenceClients{true});
  stage_ = Stage::closing;
  stage_ends_ = now.mono + closing_time;
}

void DiskFence::fence() {
  log_.mark(marks::disk_fenced);
  replication_.request_own_failover();
  cluster_.set_fenced(true);
  stage_ = Stage::fenced;
}

void DiskFence::rejoin(Now now) {
  log_.warning("Rejoining the cluster after a disk stall");
  cluster_.set_fenced(false);
  stage_ = Stage::rejoining;
  stage_ends_ = now.mono + config_.start_wait;
}

void DiskFence::serve() {
  tell_workers(ports_, config_.workers, FenceClients{false});
  stage_ = Stage::serving;
}

}  // namespace meshmq::node
