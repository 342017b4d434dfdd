#pragma once
// Returns the disk space of deleted rows while the database is open.

#include <chrono>
#include <cstdint>
#include <future>
#include <span>

#include "base/random.hpp"
#include "node/contract/store.hpp"

namespace meshmq::store {

struct Rocks;

/// RocksDB compacts in response to writes, so a queue that was drained stays on disk as long as little is
/// written. This class estimates the deleted bytes from a sample of the deletions, and compacts the database
/// in the background once they are half of its size. Rewriting the other half then costs no more than
/// writing the deleted rows did. Must be destroyed before its database. Thread rule: one owner.
class Reclaimer {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr std::uint64_t deleted_bytes_min = 16 * 1024 * 1024;
  static constexpr std::chrono::seconds interval{10};
  /// Under light load, write buffers and the write-ahead log would otherwise grow for hours.
  static constexpr std::chrono::minutes flush_interval{5};

  explicit Reclaimer(Rocks& rocks) : rocks_(rocks) {}
  ~Reclaimer();
  Reclaimer(const Reclaimer&) = delete;
  Reclaimer& operator=(const Reclaimer&) = delete;

  /// Samples the deletions. Call it before the batches are written.
  void note(std::span<const node::StoreBatch> batches);
  /// step() may start a compaction even if nothing more is written.
  bool pending() const { return deleted_bytes_ >= deleted_bytes_min; }
  void step(Clock::time_point now);

 private:
  void flush_if_due(Clock::time_point now);
  bool has_room_for(std::uint64_t bytes) const;
  void compact();

  Rocks& rocks_;
  Random random_{1};
  std::uint64_t unsampled_ = 0;  ///< deletions since the last sample
  std::uint64_t deleted_bytes_ = 0;
  Clock::time_point not_before_{};
  Clock::time_point flushed_at_ = Clock::now();
  std::future<void> compaction_;
};

}  // namespace meshmq::store
