#pragma once
// When the cluster was last backed up.

#include <algorithm>
#include <optional>
#include <string>

#include "base/bytes.hpp"
#include "node/contract/fwd.hpp"
#include "node/tables/lww_rows.hpp"
#include "node/tables/shared_tables.hpp"

namespace meshmq::node::backup {

/// A row of a shared table. Thread rule: one owner.
class LastBackup {
 public:
  LastBackup(SharedTables& shared, SharedWriter& writer) : writer_(writer) {
    shared.add(SharedTable::backups, rows_);
  }

  /// 0: never.
  WallMillis taken_at() const {
    const std::string* row = rows_.find(key());
    return row == nullptr ? 0 : ByteReader(*row).time();
  }
  std::optional<Duration> age(Now now) const {
    if (taken_at() == 0) return std::nullopt;
    return Duration(std::max<WallMillis>(now.wall - taken_at(), 0));
  }
  void record(WallMillis time, Now now);

 private:
  /// The backup of a joining node must not count for its new cluster.
  std::string key() const;

  SharedWriter& writer_;
  LwwRows rows_;
};

}  // namespace meshmq::node::backup
