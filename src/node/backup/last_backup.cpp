#include "node/backup/last_backup.hpp"

#include "node/tables/shared_writer.hpp"

namespace meshmq::node::backup {

void LastBackup::record(WallMillis time, Now now) {
  std::string row;
  ByteWriter(row).u64(static_cast<std::uint64_t>(time));
  writer_.write(SharedTable::backups, rows_, key(), row, now);
}

std::string LastBackup::key() const {
  std::string id;
  ByteWriter(id).u64(writer_.cluster().membership().id().value);
  return id;
}

}  // namespace meshmq::node::backup
