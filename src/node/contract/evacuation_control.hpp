#pragma once
// Evacuation and rebalancing as operators control them.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "base/result.hpp"
#include "base/time.hpp"

namespace meshmq::node {

enum class Shedding : std::uint8_t { none, evacuation, rebalancing };

/// The progress of the current operation, or else of the last one.
struct EvacuationStatus {
  Shedding what = Shedding::none;
  bool done = false;  ///< no client or session is left to move
  std::size_t rate = 0;
  WallMillis begun_at = 0;
  std::size_t connections_at_start = 0;
  std::size_t connections = 0;
  std::size_t sessions = 0;
  std::size_t sent_away = 0;                   ///< clients
  std::size_t sessions_moved = 0;              ///< of offline clients
  std::map<std::string, std::size_t> loads{};  ///< connections of each node, while rebalancing
};

class EvacuationControl {
 public:
  virtual ~EvacuationControl() = default;
  /// `rate` 0: cluster.evacuation_rate. Refused if no other node could serve the clients, or an operation is
  /// running.
  virtual Result<void> evacuate(std::size_t rate, Now now) = 0;
  virtual Result<void> rebalance(std::size_t rate, Now now) = 0;
  /// False: no such operation was running. Rebalancing ends on all nodes.
  virtual bool stop(Shedding what) = 0;
  virtual EvacuationStatus status() const = 0;
};

}  // namespace meshmq::node
