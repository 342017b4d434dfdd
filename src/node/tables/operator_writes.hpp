#pragma once
// Confirms an operator's change once all nodes and the disk have it.

#include <algorithm>
#include <cstdint>
#include <map>

#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/peer_gate.hpp"
#include "node/contract/ports.hpp"
#include "node/tables/disk_gate.hpp"
#include "node/tables/disk_watch.hpp"
#include "node/tables/shared_writer.hpp"

namespace meshmq::node {

/// A user who was added here can log in on any node once the operator has the response. Thread rule: one
/// owner.
class OperatorWrites final : public ControlPart {
 public:
  OperatorWrites(const Config& config, ControlPorts& ports, cluster::Cluster& cluster,
                 const SharedWriter& writer, const StoreWriter& store, DiskWatch& disk)
      : config_(config),
        ports_(ports),
        writer_(writer),
        store_(store),
        disk_(disk),
        peer_gate_(cluster),
        disk_gate_(store) {}

  /// Counts the rows written here that are not client messages.
  std::uint64_t count() const { return writer_.written(); }
  std::uint64_t access_count() const { return writer_.access_written(); }
  /// Ends in ControlPorts::operation_done(). Waits first until all running nodes have everything written so
  /// far (at most cluster.suback_wait), and then until the disk has it (at most cluster.forward_ack_wait).
  void await(OperationId operation, Now now) {
    // `now` may be the start of a long operation.
    now.mono = std::max(now.mono, last_turn_.mono);
    peer_gate_.wait(operation, config_.suback_wait, now);
  }
  /// Ends in ControlPorts::operation_done() after `duration`.
  void start_timer(OperationId operation, Duration duration) {
    timers_.emplace(last_turn_.mono + duration, operation);
  }
  Now last_turn() const { return last_turn_; }
  bool answer_waiting(Now now) override {
    last_turn_ = now;
    peer_gate_.open(now, [&](OperationId operation) {
      disk_gate_.wait(operation, store_.last(), now.mono + config_.forward_ack_wait);
    });
    disk_gate_.open(now, [&](OperationId operation, bool durable) {
      if (!durable) disk_.too_late();
      ports_.operation_done(operation, {});
    });
    while (!timers_.empty() && timers_.begin()->first <= now.mono)
      ports_.operation_done(timers_.extract(timers_.begin()).mapped(), {});
    return false;
  }

 private:
  const Config& config_;
  ControlPorts& ports_;
  const SharedWriter& writer_;
  const StoreWriter& store_;
  DiskWatch& disk_;
  PeerGate<OperationId> peer_gate_;
  DiskGate<OperationId> disk_gate_;
  std::multimap<TimePoint, OperationId> timers_;
  Now last_turn_{};
};

}  // namespace meshmq::node
