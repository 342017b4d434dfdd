#include "store/journal_compaction.hpp"

#include <algorithm>
#include <chrono>
#include <thread>

#include "node/segments/layout.hpp"
#include "store/rocks.hpp"

namespace meshmq::store {

namespace {

constexpr std::uint64_t dead_bytes_min = 8 * 1024 * 1024;

/// The files of one column family.
struct StoredTotals {
  std::uint64_t bytes = 0;  ///< before compression
  std::uint64_t disk_bytes = 0;
  std::uint64_t values = 0;
  std::uint64_t deletions = 0;
};

std::uint64_t property_of(const Rocks& rocks, rocksdb::ColumnFamilyHandle* family, const std::string& name) {
  std::uint64_t value = 0;
  rocks.db->GetIntProperty(family, name, &value);
  return value;
}

StoredTotals stored_totals(const Rocks& rocks, rocksdb::ColumnFamilyHandle* family) {
  StoredTotals totals;
  rocksdb::TablePropertiesCollection files;
  if (!rocks.db->GetPropertiesOfAllTables(family, &files).ok()) return totals;
  for (const auto& [name, file] : files) {
    totals.bytes += file->raw_value_size;
    totals.disk_bytes += file->data_size;
    totals.values += file->num_entries - file->num_deletions;
    totals.deletions += file->num_deletions;
  }
  totals.deletions += property_of(rocks, family, rocksdb::DB::Properties::kNumDeletesActiveMemTable);
  return totals;
}

/// A nearly full disk cannot wait until half is dead. If it lacks even the little room that these compactions
/// need, their failure releases the reserve.
bool has_dead_bodies(const StoredTotals& stored, std::uint64_t live, std::uint64_t free_bytes) {
  const std::uint64_t dead = stored.bytes - std::min(stored.bytes, live);
  return dead >= std::max(dead_bytes_min, std::min(stored.bytes / 2, free_bytes / 4));
}

/// The other rows are of similar size, so counting them is enough.
bool has_dead_rows(const StoredTotals& stored, std::uint64_t free_bytes) {
  return stored.bytes >= 2 * dead_bytes_min && stored.deletions >= stored.values / 2 &&
         free_bytes >= stored.disk_bytes / 2;
}

/// Each round moves the files one level down, until deletions meet their rows. Unlike CompactRange(), this
/// takes one file at a time, and does not rewrite what lies between two files.
void push_down(const Rocks& rocks, rocksdb::ColumnFamilyHandle* family, const std::atomic<bool>& stopping) {
  using Properties = rocksdb::DB::Properties;
  const auto has = [&](const std::string& name) { return property_of(rocks, family, name) != 0; };
  for (int round = 1; round < rocks.db->NumberLevels(family); ++round) {
    if (!rocks.db->SuggestCompactRange(family, nullptr, nullptr).ok()) return;
    while (has(Properties::kCompactionPending) || has(Properties::kNumRunningCompactions)) {
      // RocksDB counts all errors in the first family.
      if (stopping || property_of(rocks, rocks.families.front(), Properties::kBackgroundErrors) != 0) return;
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
    }
  }
}

/// SuggestCompactRange() skips the last level that has files, even if that is level 0.
void leave_level_zero(const Rocks& rocks, rocksdb::ColumnFamilyHandle* family) {
  rocksdb::ColumnFamilyMetaData files;
  rocks.db->GetColumnFamilyMetaData(family, &files);
  if (files.levels.front().files.size() != files.file_count) return;
  rocksdb::CompactRangeOptions options;
  options.exclusive_manual_compaction = false;
  rocks.db->CompactRange(options, family, nullptr, nullptr).PermitUncheckedError();
}

}  // namespace

void compact_journal(const Rocks& rocks, std::uint64_t live_body_bytes, const std::atomic<bool>& stopping) {
  for (rocksdb::ColumnFamilyHandle* family : rocks.families) {
    const StoredTotals stored = stored_totals(rocks, family);
    const bool due = family == rocks.of(node::segments::body_area)
                         ? has_dead_bodies(stored, live_body_bytes, rocks.free_bytes())
                         : has_dead_rows(stored, rocks.free_bytes());
    if (!due || stored.deletions == 0) continue;
    // The write-ahead log is deleted once no family has unflushed rows in it.
    if (stopping || !rocks.db->Flush({}, rocks.families).ok()) return;
    leave_level_zero(rocks, family);
    push_down(rocks, family, stopping);
  }
}

}  // namespace meshmq::store
