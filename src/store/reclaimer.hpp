#pragma once
// Returns the disk space of deleted rows while the database is open.

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <future>
#include <optional>
#include <span>

#include "base/random.hpp"
#include "node/contract/store.hpp"

namespace meshmq::store {

struct Rocks;

/// RocksDB compacts in response to writes, so a queue that was drained stays on disk as long as little is
/// written. This class compacts in the background once half of a database is dead. Rewriting the other half
/// then costs no more than writing the deleted rows did. A journal knows its live bytes; for tables, the
/// deleted bytes are estimated from a sample. Must be destroyed before its database. Thread rule: one owner.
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

  /// For tables: samples the deletions. Call it before the batches are written.
  void note(std::span<const node::StoreBatch> batches);
  /// For a journal: call it after loading, and after each write.
  void note_live_bodies(std::uint64_t bytes) { live_bodies_ = bytes; }
  /// A compaction is running, or step() may start one even if nothing more is written.
  bool pending() const { return compaction_.valid() || live_bodies_ || deleted_bytes_ >= deleted_bytes_min; }
  void step(Clock::time_point now);

 private:
  void flush_if_due(Clock::time_point now);
  bool has_room_for(std::uint64_t bytes) const;
  bool start(std::function<void()> work);
  void step_journal(Clock::time_point now);
  void step_tables(Clock::time_point now);
  void compact();

  Rocks& rocks_;
  Random random_{1};
  std::uint64_t unsampled_ = 0;  ///< deletions since the last sample
  std::uint64_t deleted_bytes_ = 0;
  std::optional<std::uint64_t> live_bodies_;  ///< until they are compared with the files
  std::atomic<bool> stopping_ = false;
  Clock::time_point not_before_ = Clock::now() + std::chrono::seconds(1);
  Clock::time_point flushed_at_ = Clock::now();
  std::future<void> compaction_;
};

}  // namespace meshmq::store
