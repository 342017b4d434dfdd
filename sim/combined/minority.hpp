#pragma once
// What the combined mode adds under cluster.partition_handling = pause_minority.

#include <string>

#include "sim/combined/combined.hpp"

namespace meshmq::sim {

/// In this mode no partition excuses a lost message, a lost session, reordering or a QoS 2 duplicate for one
/// subscriber.
class Minority {
 public:
  /// Checks that the two nodes do not both keep serving, and has a new client subscribe meanwhile.
  static void watch_partition(Combined& run, const std::string& a, const std::string& b, Micros time);

  // --- written scenarios
  static void isolate_one(Combined& run);
  static void cut_one_link(Combined& run);
  static void cut_random_links(Combined& run);
  static void suspend_for_one_lease(Combined& run);
  static void outlast_autoclean(Combined& run);
  static void scale_in_and_return_apart(Combined& run);
  static void interrupt_move(Combined& run);
  static void partition_at_random(Combined& run);
  static void resume_beside_paused_node(Combined& run);
  static void outlast_wills(Combined& run);
  static void restart_all(Combined& run);
  static void recover_last_node(Combined& run);

 private:
  static void expect_serving(Combined& run, std::size_t count);
};

}  // namespace meshmq::sim
