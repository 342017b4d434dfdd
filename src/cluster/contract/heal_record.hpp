#pragma once
// The record of a healed network partition.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace meshmq::cluster {

/// What one node received from the others.
struct Merged {
  std::uint64_t rows = 0;         ///< other nodes' routes, groups and sessions that changed here
  std::uint64_t shared_rows = 0;  ///< retained messages and other last-writer-wins rows that were newer
  std::uint64_t sessions = 0;     ///< clients that had a session on both sides

  friend bool operator==(const Merged&, const Merged&) = default;
};

struct HealRecord {
  std::uint64_t id = 0;
  std::string coordinator;
  WallMillis split_at = 0;
  WallMillis met_at = 0;
  WallMillis healed_at = 0;  ///< 0: not healed yet
  /// The distinct views of the running nodes during the partition, largest first. Among views of equal size,
  /// the one with the oldest node comes first.
  std::vector<std::vector<std::string>> views{};
  std::map<std::string, Merged> merged{};

  friend bool operator==(const HealRecord&, const HealRecord&) = default;
};

}  // namespace meshmq::cluster
