#pragma once
// When the cluster was last backed up.

#include <algorithm>
#include <optional>
#include <string>

#include "base/bytes.hpp"
#include "node/tables/shared_writer.hpp"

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
  void record(WallMillis time, Now now) {
    std::string row;
    ByteWriter(row).u64(static_cast<std::uint64_t>(time));
    writer_.write(SharedTable::backups, rows_, key(), row, now);
  }

 private:
  /// The backup of a joining node must not count for its new cluster.
  std::string key() const {
    std::string id;
    ByteWriter(id).u64(writer_.cluster().membership().id().value);
    return id;
  }

  SharedWriter& writer_;
  LwwRows rows_;
};

}  // namespace meshmq::node::backup
