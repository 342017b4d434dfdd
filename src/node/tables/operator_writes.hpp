#pragma once
// Confirms an operator's change once all nodes and the disk have it.

#include <cstdint>
#include <deque>
#include <map>

#include "base/time.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/fwd.hpp"
#include "node/contract/peer_gate.hpp"
#include "node/tables/disk_gate.hpp"

namespace meshmq::node {

class DiskWatch;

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
  std::uint64_t count() const;
  std::uint64_t access_count() const;
  /// Ends in ControlPorts::operation_done(). Waits first until all running nodes have everything written so
  /// far (at most cluster.suback_wait for a silent one), and then until the disk has it (at most
  /// cluster.forward_ack_wait).
  void await(OperationId operation, Now now);
  /// Ends in ControlPorts::operation_done() after `duration`.
  void start_timer(OperationId operation, Duration duration) {
    timers_.emplace(last_turn_.mono + duration, operation);
  }
  Now last_turn() const { return last_turn_; }
  bool answer_waiting(Now now) override;

 private:
  struct Write {
    OperationId operation;
    std::uint64_t entry = 0;
  };

  const Config& config_;
  ControlPorts& ports_;
  const SharedWriter& writer_;
  const StoreWriter& store_;
  DiskWatch& disk_;
  PeerGate<Write> peer_gate_;
  std::deque<Write> deferred_;
  DiskGate<OperationId> disk_gate_;
  std::multimap<TimePoint, OperationId> timers_;
  Now last_turn_{};
};

}  // namespace meshmq::node
