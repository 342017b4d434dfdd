#pragma once
// Sizes and counters of the control core.

#include <cstddef>
#include <cstdint>

#include "base/histogram.hpp"
#include "base/time.hpp"

namespace meshmq::node {

struct ControlStats {
  std::size_t routes = 0;    ///< (filter, node) pairs of live nodes
  std::size_t topics = 0;    ///< distinct filters
  std::size_t retained = 0;  ///< messages
  std::size_t delayed = 0;   ///< messages
  std::size_t durable_sessions = 0;
  std::size_t session_copies = 0;  ///< complete replicas on other nodes
  Duration copy_lag{0};
  std::uint64_t promoted_sessions = 0;
  std::uint64_t replay_timeouts = 0;
  std::uint64_t backlogs_refused = 0;
  std::uint64_t stored_ids_overflow = 0;
  std::uint64_t invariant_violations = 0;
  std::size_t session_store_bytes = 0;
  std::uint64_t messages_spared = 0;  ///< acknowledged by all their readers before they were written
  std::uint64_t reads_delayed = 0;    ///< of queues, for lack of memory or behind other reads
  Histogram commit_latency{};
  std::size_t store_waiting = 0;  ///< changed rows that are not on disk yet
  bool store_failing = false;     ///< the alarm store_failing or session_store_full is active
  bool store_refusing = false;    ///< the disk rejects writes
  WallMillis last_backup_at = 0;  ///< 0: never
  std::uint64_t backup_hold_timeouts = 0;
  std::uint64_t replicated_bytes_sent = 0;
  std::uint64_t replicated_bytes_received = 0;
};

}  // namespace meshmq::node
