#pragma once
// Scheduling priority of workers over the node's other threads.

namespace meshmq::net {

/// The calling thread, and those that it starts later, keep their share of the processor. But they interrupt
/// no worker when they wake, and a worker that wakes interrupts them (from Linux 6.12 on). A policy that an
/// operator has chosen stays.
void give_way_to_workers();

}  // namespace meshmq::net
