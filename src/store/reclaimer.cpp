#include "store/reclaimer.hpp"

#include <algorithm>
#include <system_error>
#include <utility>

#include "os/thread.hpp"
#include "store/journal_compaction.hpp"
#include "store/rocks.hpp"

namespace meshmq::store {

Reclaimer::~Reclaimer() {
  if (!compaction_.valid()) return;
  stopping_ = true;
  rocks_.db->DisableManualCompaction();
  compaction_.wait();
}

/// A sample is one read, and stands for all deletions since the previous one.
void Reclaimer::note(std::span<const node::StoreBatch> batches) {
  constexpr std::uint64_t sample_min = 8;
  constexpr std::uint64_t sample_max = 1024;
  for (const node::StoreBatch& batch : batches) {
    const node::StoreChange* sample = nullptr;
    std::uint64_t candidates = 0;
    const auto measure = [&] {
      rocksdb::PinnableSlice value;
      if (rocks_.db->Get({}, rocks_.of(sample->area), slice(sample->key), &value).ok())
        deleted_bytes_ += unsampled_ * (sample->key.size() + value.size());
      unsampled_ = candidates = 0;
    };
    for (const node::StoreChange& change : batch) {
      if (change.value) continue;
      if (random_.below(++candidates) == 0) sample = &change;
      if (++unsampled_ >= sample_max) measure();
    }
    if (candidates != 0 && unsampled_ >= sample_min) measure();
  }
}

/// Running out of space in the background would fail the next write.
bool Reclaimer::has_room_for(std::uint64_t bytes) const {
  constexpr std::uint64_t margin = 32 * 1024 * 1024;
  return rocks_.free_bytes() >= bytes + margin;
}

void Reclaimer::flush_if_due(Clock::time_point now) {
  if (now < flushed_at_ + flush_interval) return;
  flushed_at_ = now;
  // Samples fill the cache with blocks of deleted rows, which are never read again.
  block_cache()->EraseUnRefEntries();
  rocksdb::FlushOptions options;
  options.wait = false;
  options.allow_write_stall = true;  // otherwise this call may wait for a compaction
  if (has_room_for(0)) rocks_.db->Flush(options, rocks_.families).PermitUncheckedError();
}

void Reclaimer::step(Clock::time_point now) {
  flush_if_due(now);
  if (!pending() || now < not_before_) return;
  not_before_ = now + std::chrono::seconds(1);
  if (compaction_.valid() && compaction_.wait_for(std::chrono::seconds(0)) != std::future_status::ready)
    return;
  compaction_ = {};
  if (pending()) live_bodies_ ? step_journal(now) : step_tables(now);
}

bool Reclaimer::start(std::function<void()> work) {
  try {
    compaction_ = std::async(std::launch::async, [run = std::move(work)] {
      os::name_this_thread("compaction");
      run();
    });
  } catch (const std::system_error&) {
    return false;  // no thread is available
  }
  return true;
}

void Reclaimer::step_journal(Clock::time_point now) {
  if (!start([this, live = *live_bodies_] { compact_journal(rocks_, live, stopping_); })) return;
  live_bodies_.reset();
  // Publishers may be waiting for this space.
  not_before_ = now + interval / 2;
}

void Reclaimer::step_tables(Clock::time_point now) {
  std::uint64_t size = 0;
  if (!rocks_.db->GetAggregatedIntProperty(rocksdb::DB::Properties::kLiveSstFilesSize, &size)) return;
  if (deleted_bytes_ < size / 2) return;
  // The live rows are on disk twice for a moment.
  if (!has_room_for(size - std::min(size, deleted_bytes_))) return;
  if (!start([this] { compact(); })) return;
  deleted_bytes_ = 0;
  not_before_ = now + interval;
}

/// An error stays with the database, whose next write reports it.
void Reclaimer::compact() {
  // The write-ahead log is deleted once no family has unflushed rows in it.
  if (!rocks_.db->Flush({}, rocks_.families).ok()) return;
  rocksdb::CompactRangeOptions options;
  options.exclusive_manual_compaction = false;
  for (rocksdb::ColumnFamilyHandle* family : rocks_.families) {
    if (!rocks_.db->CompactRange(options, family, nullptr, nullptr).ok()) return;
  }
}

}  // namespace meshmq::store
