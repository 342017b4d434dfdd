#include "sim/combined/slow_replays.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace meshmq::sim {

namespace {

/// The nodes in the order of the ring, from the subscriber's on. The second has its replica.
std::vector<std::string> nodes_from_subscriber(const Combined& run) {
  std::vector<std::string> ring = run.nodes();
  std::rotate(ring.begin(), std::ranges::find(ring, run.node_of(0)), ring.end());
  return ring;
}

/// The subscriber's node loses power, and the last node buffers messages for it. Returns for how long they
/// are to be delayed. That is short if the publisher switches nodes: a link that is slow from its first frame
/// gives no estimate of the sender's clock, which a merge by time needs.
Micros buffer_messages(Combined& run, const std::vector<std::string>& ring) {
  const bool switches = run.up_to(2) == 0;
  run.keep_connections();
  run.visit(1, ring[3], true);
  run.wait(7_s);
  run.take_offline(0, 17_s);
  run.power_off(ring[0], 15_s);
  run.wait(11_s);
  if (switches) run.visit(1, ring[2], true);
  run.wait(1_s);
  return switches ? 3500_ms + run.up_to(1_s) : 4_s + run.up_to(20_s);
}

}  // namespace

void fail_over_with_slow_replay(Combined& run) {
  const std::vector<std::string> ring = nodes_from_subscriber(run);
  const Micros delay = buffer_messages(run, ring);
  run.congest(ring[3], ring[1], delay);
  run.visit(0, ring[1 + run.up_to(2)], true);
  run.wait(delay + 5_s);
}

void restart_with_slow_replay(Combined& run) {
  const std::vector<std::string> ring = nodes_from_subscriber(run);
  const Micros delay = buffer_messages(run, ring);
  run.wait(2900_ms);  // until just before the node starts
  run.congest(ring[3], ring[0], delay);
  run.wait(delay + 5_s);
}

}  // namespace meshmq::sim
