#pragma once
// Erases the rows that a peer no longer has, in slices.

#include <deque>
#include <list>
#include <string>

#include "cluster/contract/origin_log.hpp"
#include "cluster/replication/owned_rows.hpp"
#include "topic/sharded_slots.hpp"

namespace meshmq::cluster {

/// Every row of the owner is stale unless keep() has named it. Thread rule: one owner.
class StaleRows {
 public:
  /// Rows are remembered by their hashes. Another `seed` makes other ones collide.
  StaleRows(RowOwner owner, std::uint64_t seed) : slot_(owner.slot), node_(owner.node), seed_(seed) {}

  /// Returns whether the row was stale until now.
  bool keep(LogEntry::Table table, std::string_view key);
  void add_table(LogEntry::Table id, OwnedRows& table) { unswept_.push_back({id, table, table.scan(slot_)}); }
  /// True: no added table has stale rows left. The route table may need a commit.
  bool erase(Budget& budget);
  Slot slot() const { return slot_; }

 private:
  struct Table {
    LogEntry::Table id;
    OwnedRows& rows;
    Cursor<OwnedRow> cursor;
    bool scanned = false;
    /// A cursor can exceed its budget: it visits all groups of a filter together.
    std::deque<std::string> found{};
  };
  using Hashes = topic::ShardedSlots<bool>;

  bool is_kept(const Table& table, std::string_view key) const {
    return kept_.find(hash_of(table.id, key)) != nullptr;
  }
  std::uint64_t hash_of(LogEntry::Table table, std::string_view key) const;

  const Slot slot_;
  const std::string node_;
  const std::uint64_t seed_;
  Hashes kept_;
  std::list<Table> unswept_;
};

}  // namespace meshmq::cluster
