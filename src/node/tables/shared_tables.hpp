#pragma once
// Presents all last-writer-wins tables of a node to replication as one table.

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "cluster/contract/shared_rows.hpp"
#include "cluster/contract/tables.hpp"
#include "node/tables/lww_rows.hpp"

namespace meshmq::node {

using cluster::SharedTable;

/// A row's key on the wire is its table's number (u8) followed by its key in that table. Rows of unknown
/// tables are stored and replicated, so that nodes of a later version find them again. Thread rule: one
/// owner.
class SharedTables final : public cluster::SharedRows {
 public:
  /// The table must be in cluster::shared_tables, and `rows` must outlive this object.
  void add(SharedTable table, cluster::SharedRows& rows);
  bool has_all_tables() const { return tables_.size() == cluster::shared_tables.size(); }
  /// The table must have been added.
  cluster::SharedRows& rows_of(SharedTable table) { return *tables_.at(static_cast<std::uint8_t>(table)); }

  static std::string key_of(SharedTable table, std::string_view key);

  /// Called for every row that apply() has accepted. The key is as on the wire.
  Visit on_row;

  bool apply(std::string_view key, cluster::RowStamp stamp, std::string_view value) override;
  const cluster::BucketDigests& digests() const override;
  void add_tombstones(cluster::BucketDigests& sums, std::uint64_t since) const override;
  std::uint64_t sum() const override;
  bool scan_buckets(const cluster::BucketSet& buckets, std::string& next, Budget& budget,
                    const Visit& visit) const override;
  bool holds(std::string_view key) const override;
  cluster::RowLife life_of(std::string_view key, std::string_view value) const override;
  std::string in_our_time(std::string_view key, std::string_view value, WallMillis ahead) const override;
  void clock_stepped(const TimeStep& step, const Visit& changed) override;
  bool continue_clock_step(Budget& budget) override;
  void expire(WallMillis now, cluster::Deletions& deletions, const Forgotten& forgotten) override;
  /// Like apply(), for a row loaded from disk. Does not call on_row.
  bool load(std::string_view key, cluster::RowStamp stamp, std::string_view value);

 private:
  /// The table of this key; nullptr if there is none yet.
  const cluster::SharedRows* table_of(std::string_view key) const;

  std::map<std::uint8_t, cluster::SharedRows*> tables_;
  std::map<std::uint8_t, LwwRows> unknown_;
  mutable cluster::BucketDigests digests_{};
};

}  // namespace meshmq::node
