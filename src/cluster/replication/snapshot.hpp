#pragma once
// A copy of a node's own rows, made in slices while they change.

#include <list>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/cursor.hpp"
#include "cluster/contract/origin_log.hpp"
#include "cluster/replication/owned_rows.hpp"

namespace meshmq::cluster {

/// Changes during the scan override the scanned rows, so the result is exactly the state at the moment when
/// the scan ends. Thread rule: one owner.
class Snapshot {
 public:
  static constexpr std::size_t part_rows_max = 2000;
  static constexpr std::size_t part_bytes_max = 1024 * 1024;

  void add_table(LogEntry::Table id, const OwnedRows& table) {
    unread_.emplace_back(id, table.scan(own_slot));
  }
  /// Must see every change until advance() returns true.
  void note(const LogEntry& change);
  /// True: the snapshot is complete.
  bool advance(Budget& budget);

  /// At least one. A part may be empty.
  std::size_t parts() const { return parts_.size(); }
  std::vector<LogEntry> part(std::size_t index) const;

 private:
  void add(LogEntry::Table table, std::string_view key, std::string_view value, bool scanned);

  std::list<std::pair<LogEntry::Table, Cursor<OwnedRow>>> unread_;
  /// Without a value: erased.
  std::map<std::pair<LogEntry::Table, std::string>, std::optional<std::string>> changes_;
  std::vector<std::string> parts_ = std::vector<std::string>(1);
  std::size_t last_part_rows_ = 0;
};

}  // namespace meshmq::cluster
