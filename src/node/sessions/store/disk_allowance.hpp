#pragma once
// How much history a node's streams may keep on one disk: its own, or that of a replica.

#include <cstdint>
#include <optional>

#include "base/time.hpp"
#include "node/sessions/store/free_space.hpp"

namespace meshmq::node {

/// On a short disk, streams stop growing and make room for other backlogs. Beyond that, they give up only
/// what the disk lacks, and only if that ends the shortage. Trimming frees space after a compaction, so the
/// bytes that were trimmed count as free until then. Thread rule: one owner.
class DiskAllowance {
 public:
  /// Below this free space, streams store no new messages.
  static constexpr std::uint64_t append_free_min = 32 * FreeSpace::megabyte;
  /// Streams may always keep this much together, because the store would not compact for less.
  static constexpr std::uint64_t history_min = 8 * FreeSpace::megabyte;
  /// Trimmed space that has not returned after this time is no longer expected.
  static constexpr Duration compaction_wait = std::chrono::minutes(1);

  struct Usage {
    FreeSpace free{};
    std::uint64_t streams = 0;
    std::uint64_t others = 0;     ///< the backlogs of sessions, queues and sinks
    bool evicts_surplus = false;  ///< sessions lose messages when this disk runs short
    bool is_failing = false;      ///< the disk refuses writes, and so cannot compact
  };

  /// Returns the bytes that all streams may have together, or UINT64_MAX for no limit.
  std::uint64_t update(const Usage& usage, TimePoint now);

 private:
  struct Shortage {
    std::uint64_t backlog = 0;  ///< the size of all backlogs that corresponds to `free_bytes`
    std::uint64_t free_bytes = 0;
    std::optional<TimePoint> trimming_since{};
    std::optional<TimePoint> skipping_since{};
  };

  void follow_disk(const Usage& usage, TimePoint now);
  std::uint64_t useful_deficit(const Usage& usage, TimePoint now) const;

  std::optional<Shortage> shortage_;
};

}  // namespace meshmq::node
