#pragma once
// Settings of Cluster. node::Config has the configuration keys.

#include <cstddef>
#include <cstdint>
#include <string>

#include "base/time.hpp"
#include "cluster/contract/wire.hpp"

namespace meshmq::cluster {

struct Settings {
  std::string self;
  std::uint64_t incarnation = 0;
  std::uint32_t own_slots = 1;  ///< this node's workers; other nodes' slots follow
  std::size_t log_entries_max = 100'000;
  Duration redial_min = std::chrono::milliseconds(200);
  Duration redial_max = std::chrono::seconds(5);
  Duration join_wait = std::chrono::seconds(15);
  Duration autoclean{0};  ///< 0: autoclean is off
  bool autoheal = true;
  bool finds_others = false;  ///< automatic discovery is on
  /// The newest protocol version to use; for tests of mixed clusters.
  std::uint16_t wire_version_max = wire::version_max;
  std::string rack{};
  bool pause_minority = false;
  Duration net_ticktime = std::chrono::seconds(8);
  std::size_t bulk_budget_min = 8 * 1024;  ///< see FlowControl
};

}  // namespace meshmq::cluster
