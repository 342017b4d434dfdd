#pragma once
// Faults that outlast every timer, and backlogs that exceed the time or the space for their copy.

#include <string>
#include <vector>

#include "sim/combined/combined.hpp"

namespace meshmq::sim {

/// The scenarios need at least three nodes.
class LongFaults {
 public:
  explicit LongFaults(Combined& run);

  /// One of the following, for `--with long_faults`.
  void any();

  /// A subscriber moves to a third node, while messages for it wait behind a link.
  void move_behind_broken_link();
  void move_behind_stalled_link();
  /// A node is without power, suspended, or has a disk that hangs.
  void long_outage();
  /// A session moves on while the replay of its hints is stuck on the link to its node.
  void outrun_replay();
  void stop_with_slow_backlog();
  void stop_beside_short_disks();

  /// Needs the feature `queues`.
  void stop_with_slow_lane();
  /// Needs the feature `no_handover`.
  void restart_beside_stopped_member();
  /// The same. Messages for a group keep coming while the node of its only member stops.
  void stop_amid_group_traffic();
  void heal_beside_bystanders();
  /// An older message reaches a promoted session after newer ones have passed it by: see broker::Residence.
  void promote_behind_stalled_mailbox();
  void promote_ahead_of_old_qos0();

 private:
  /// The written scenarios run often, and need to outlast only the timers of five minutes.
  Micros long_time() {
    return run_.plan_.long_faults ? 3700_s + run_.up_to(3600_s) : 340_s + run_.up_to(60_s);
  }
  /// Without publishers, and cheaply.
  void idle(Micros time);
  std::size_t add_subscriber(const std::string& filter, const std::string& node);
  void publish_on(const std::string& node, const Publication& publication, std::size_t count);
  void move_during(Micros fault);
  void fill_backlog(const std::string& topic);
  /// Returns how long that took.
  Micros stop(const std::string& node);
  void stop_on_slow_links(const std::string& node);
  std::size_t lose_node_of_subscribers();

  Combined& run_;
  /// From a random node on. Each has its replica on the next.
  std::vector<std::string> ring_;
};

}  // namespace meshmq::sim
