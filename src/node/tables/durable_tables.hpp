#pragma once
// The last-writer-wins tables on disk.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "base/time.hpp"
#include "cluster/contract/shared_rows.hpp"
#include "node/tables/shared_tables.hpp"
#include "node/tables/store_writer.hpp"

namespace meshmq::node {

/// Persists every row of every table, with tombstones and stamps, whoever wrote it, so a new table needs no
/// storage code. Format on disk: docs/wire/store-v1.md. Thread rule: one owner.
class DurableTables {
 public:
  /// `retained`: whether retained messages are persisted too (retainer.storage_type).
  DurableTables(SharedTables& tables, StoreWriter& writer, bool retained)
      : tables_(tables), writer_(writer), retained_(retained) {}

  /// Loads a row from disk, before any other event. Returns its stamp, or an error.
  Result<cluster::RowStamp> load(std::string_view key, std::string_view value);
  /// Writes every row again, after the disk has lost them.
  void save_all();
  /// Saves a changed row; the key is as on the wire. Returns the number of the change, or 0 if it is not
  /// persisted.
  std::uint64_t save(std::string_view key, cluster::RowStamp stamp, std::string_view value);
  /// As SharedRows::clock_stepped(), in memory and on disk.
  void clock_stepped(const TimeStep& step);
  bool continue_clock_step(Budget& budget) { return tables_.continue_clock_step(budget); }
  /// Drops expired rows and unneeded tombstones, in memory and on disk.
  /// Returns the number of rows dropped; see Tombstones::sweep_max.
  std::size_t expire(WallMillis now, cluster::Deletions& deletions);

  /// Saves the version vector with every batch, because it is valid only for these rows.
  void save_version_vector(std::string_view image);
  /// Call after loading the last row. Returns the version vector if the rows are those that it was saved
  /// with, and otherwise an empty string.
  std::string take_version_vector();

 private:
  bool kept(std::string_view key) const {
    return retained_ || key.empty() || key[0] != static_cast<char>(SharedTable::retained);
  }

  SharedTables& tables_;
  StoreWriter& writer_;
  bool retained_;
  std::string version_vector_;  ///< the version vector as it was on disk
};

}  // namespace meshmq::node
