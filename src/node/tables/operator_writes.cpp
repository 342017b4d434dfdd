#include "node/tables/operator_writes.hpp"

#include "node/contract/ports.hpp"
#include "node/tables/disk_watch.hpp"
#include "node/tables/shared_writer.hpp"

namespace meshmq::node {

std::uint64_t OperatorWrites::count() const {
  return writer_.written();
}

std::uint64_t OperatorWrites::access_count() const {
  return writer_.access_written();
}

void OperatorWrites::await(OperationId operation, Now now) {
  // `now` may be the start of a long operation.
  now.mono = std::max(now.mono, last_turn_.mono);
  peer_gate_.wait({operation, writer_.cluster().replicator().last()}, config_.suback_wait, now);
}

bool OperatorWrites::answer_waiting(Now now) {
  last_turn_ = now;
  peer_gate_.open(now, [&](Write write) { deferred_.push_back(write); });
  // Peers acknowledge an entry before its row if that had no room on the link.
  const cluster::Replicator& log = writer_.cluster().replicator();
  while (!deferred_.empty() && !log.has_deferred_rows(deferred_.front().entry, config_.pauses_minority())) {
    disk_gate_.wait(deferred_.front().operation, store_.last(), now.mono + config_.forward_ack_wait);
    deferred_.pop_front();
  }
  disk_gate_.open(now, [&](OperationId operation, bool durable) {
    if (!durable) disk_.too_late();
    ports_.operation_done(operation, {});
  });
  while (!timers_.empty() && timers_.begin()->first <= now.mono)
    ports_.operation_done(timers_.extract(timers_.begin()).mapped(), {});
  return false;
}

}  // namespace meshmq::node
