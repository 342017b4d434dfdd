#pragma once
// Ordinary operation that must be at least as safe as a crash.

#include <string>
#include <vector>

#include "sim/combined/combined.hpp"

namespace meshmq::sim {

class Maintenance {
 public:
  explicit Maintenance(Combined& run);

  void any();
  void rolling_restart();
  /// The nodes stop in turn under load, and start in any order.
  void stop_cluster();
  /// The nodes start in the order in which they have stopped, with long pauses.
  void restart_last_node_late();
  /// Idle nodes stop in turn, and the last one starts with an empty disk.
  void stop_cluster_and_lose_last_disk();
  /// The queues take longer than a lease to cross the links, and no other node may pause.
  void hand_over_large_queues();
  /// The same, because their clients connect to another node.
  void move_large_queues();

 private:
  void stop_and_wait(const std::string& node);
  void stop_in_turn();
  void await_replicas();
  /// Adds offline clients on the first node, limits all links, and returns the clients.
  std::vector<std::size_t> queue_large_messages();
  void expect_no_pause(Micros time);

  Combined& run_;
  std::vector<std::string> nodes_;  ///< in random order
};

}  // namespace meshmq::sim
