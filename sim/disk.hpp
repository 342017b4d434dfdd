#pragma once
// A node's disk: it outlives the node's process, is slow at times, full at others, and a crash costs it what
// it had not confirmed.

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/random.hpp"
#include "node/contract/store.hpp"
#include "node/segments/memory_disk.hpp"
#include "sim/scheduler.hpp"

namespace meshmq::node::segments {
class SegmentStore;
}

namespace meshmq::sim {

/// Journals and replicas are stored twice: in segments, which serve the reads, and row by row, to check them.
class Disk {
 public:
  using Rows = node::segments::MemoryDisk::Rows;
  using Done = std::function<void(node::StoreOutcome)>;

  Disk(Scheduler& scheduler, Random& random);
  ~Disk();

  /// `done` comes later, in order, unless the process has died by then.
  void write(node::StoreBatch batch, Done done);
  /// Pages are small, so that a few rows make many of them.
  void read(node::StoreQuery query, std::function<void(node::StorePage)> done);
  /// No write or read ends for so long.
  void hang(Micros time) { last_ = std::max(last_, scheduler_.now_us() + time); }
  bool hangs() const { return last_ > scheduler_.now_us(); }
  /// As hang(), from the next read on.
  void hang_next_read(Micros time) { read_hang_ = time; }
  /// The process is gone: of what it had handed over, the first few batches are written, or all, or none.
  void crash();
  const Rows& rows() const { return model_.rows; }
  /// A copy is put in its place; it has no segments, like that of an earlier version.
  void restore(const Rows& rows);
  /// A write takes so long, on the average.
  void set_delay(Micros delay) { delay_ = delay; }
  /// Every page of a range ends after so many bytes, as if the store were large.
  void limit_pages(std::size_t bytes) { page_bytes_ = bytes; }
  /// Writes fail.
  void set_full(bool full) { full_ = full; }
  /// Writes report this much free space, less what is written from now on. They do not fail when it is used
  /// up.
  void report_free_space(std::optional<std::size_t> bytes) { capacity_ = bytes ? used() + *bytes : 0; }
  bool was_exhausted() const { return exhausted_; }

 private:
  struct Pending {
    node::StoreBatch batch;
    Done done;
  };
  void finish_first(std::uint64_t process);
  void load_segments();
  std::size_t used() const;
  node::StorePage read_checked(node::StoreQuery query);
  void apply(const node::StoreBatch& batch);

  Scheduler& scheduler_;
  Random& random_;
  node::segments::MemoryDisk model_;
  node::segments::MemoryDisk packed_;
  std::unique_ptr<node::segments::SegmentStore> segments_;
  std::deque<Pending> pending_;
  std::uint64_t processes_ = 0;  ///< that have died
  Micros delay_ = 1_ms;
  Micros last_ = 0;
  Micros read_hang_ = 0;
  std::size_t page_bytes_ = SIZE_MAX;
  bool full_ = false;
  std::size_t capacity_ = 0;  ///< 0: unknown
  bool exhausted_ = false;
};

}  // namespace meshmq::sim
