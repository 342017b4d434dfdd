#pragma once
// Faults that last for longer than the broker's timers, which keep their shipped values.

#include <functional>
#include <map>
#include <string>

#include "sim/combined/combined.hpp"
#include "sim/combined/local_traffic.hpp"

namespace meshmq::sim {

/// Each method brings trouble on one node, and returns when it is over. Meanwhile the LocalTraffic of the
/// healthy nodes must keep flowing.
class Troubles {
 public:
  explicit Troubles(Combined& run);

  void any();
  void slow_link();
  /// For longer than cluster.disk_stall_timeout. The node's sessions must fail over.
  void hanging_disk();
  /// For longer than cluster.dead_node_wills.
  void long_partition();
  /// Also for longer than cluster.forward_keep.
  void partition_beyond_autoclean();
  /// The node is evacuated and leaves, at times with messages for a node that is down.
  void leave();
  /// More than the default of zone.*.max_mqueue_len waits for a subscriber whose node has lost power.
  void backlog();
  /// The buffers for a node are full when its partition ends.
  void return_to_full_buffers();

 private:
  std::string other_node();
  void isolate(Micros time);
  void watch(Micros time);
  /// False: the condition has not come true within a minute.
  bool watch_until(const std::function<bool()>& condition);
  /// Spreads the usual number of messages over a long time.
  void watch_at_leisure(Micros time);
  void evacuate_and_leave();

  Combined& run_;
  std::string node_;
  /// While a node's routes are unknown every message is buffered, which soon fills small buffers.
  bool may_refuse_ = run_.plan_.config.forward_keep_bytes < node::Config().forward_keep_bytes;
  std::map<std::string, LocalTraffic> local_;  ///< by node
};

}  // namespace meshmq::sim
