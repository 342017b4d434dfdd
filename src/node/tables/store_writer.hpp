#pragma once
// Batches rows for the disk.

#include <boost/unordered/unordered_flat_map.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/log.hpp"
#include "base/time.hpp"
#include "node/contract/store.hpp"

namespace meshmq::node {

/// One batch is in flight at a time. Changes made meanwhile are coalesced by row for the next, so a slow disk
/// makes batches larger instead of a queue longer: at most one version of each row waits. Failed writes are
/// retried indefinitely, and the start and end of the failure are logged. Thread rule: one owner.
class StoreWriter {
 public:
  static constexpr Duration retry_pause = std::chrono::seconds(1);

  /// A batch of this many changes is worth its fsync.
  static constexpr std::uint64_t deferred_max = 64;

  StoreWriter(StorePort& disk, Logger log, Duration commit_delay = {})
      : disk_(disk), log_(log), commit_delay_(commit_delay) {}

  /// Called before a batch is submitted. It may add rows that belong to that batch.
  std::function<void()> on_batch;

  /// Returns the number of this change: it is durable once durable() has reached it.
  std::uint64_t write(StoreArea area, std::string_view key, std::string value);
  std::uint64_t erase(StoreArea area, std::string_view key);

  /// Marks the change that was just made as not urgent. A batch of such changes follows the previous batch
  /// only after the commit delay, so that they share an fsync.
  void defer(std::uint64_t change);
  /// Lets the changes after `change` wait until `deadline`, or until that of earlier ones.
  void defer_after(std::uint64_t change, TimePoint deadline);
  /// Ends the wait of deferred changes, as any other change does.
  void hurry();
  /// When end_of_turn() must be called again for deferred changes, if there are any.
  std::optional<TimePoint> deferred_until() const;

  /// The next batch has only deferred changes, and waits for more.
  bool is_gathering(Now now) const {
    return !next_.empty() && not_urgent_ == last_ && now.mono < delay_ends_;
  }

  /// While it is held, no batch is submitted: see backup::WriteHold.
  void set_held(bool held) { held_ = held; }

  std::uint64_t last() const { return last_; }
  std::uint64_t durable() const { return durable_; }
  /// Everything so far is on disk.
  bool idle() const { return durable_ == last_; }
  /// Changes that are not on disk yet, excluding those in flight.
  std::size_t waiting() const { return next_.size(); }
  /// The same including those in flight, which is where most are while the disk fails or hangs.
  std::size_t unwritten() const { return next_.size() + (under_way_ == 0 ? 0 : batch_size_); }
  /// Whether the disk refuses writes, so that changes are only in memory.
  bool failing() const { return failing_; }

  /// Submits the next batch, unless one is in flight.
  void end_of_turn(Now now);
  /// The result of StorePort::store().
  void stored(StoreOutcome outcome, Now now);
  Logger log() const { return log_; }

 private:
  std::uint64_t put(StoreArea area, std::string_view key, std::optional<std::string> value);

  StorePort& disk_;
  Logger log_;
  const Duration commit_delay_;
  std::uint64_t not_urgent_ = 0;  ///< the changes up to this one are submitted or deferred
  TimePoint delay_ends_{};
  StoreBatch next_;
  /// Indexes into next_, by the hash of area and key. On a collision, a key takes the next number.
  boost::unordered_flat_map<std::uint64_t, std::size_t> places_;
  std::uint64_t last_ = 0;
  std::uint64_t under_way_ = 0;  ///< last_ when the batch in flight was submitted; 0: none is in flight
  std::size_t batch_size_ = 0;
  std::uint64_t durable_ = 0;
  bool failing_ = false;
  bool held_ = false;
  TimePoint not_before_{};
};

}  // namespace meshmq::node
