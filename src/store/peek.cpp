#include "store/peek.hpp"

#include <memory>

#include "store/rocks.hpp"

namespace meshmq::store {

Result<Peeked> peek(const std::string& path, std::span<const std::string> prefixes) {
  rocksdb::DBOptions options = database_options();
  options.create_if_missing = options.create_missing_column_families = options.paranoid_checks = false;
  options.wal_recovery_mode = rocksdb::WALRecoveryMode::kSkipAnyCorruptedRecords;
  Rocks rocks;
  rocksdb::DB* opened = nullptr;
  const rocksdb::Status status =
      rocksdb::DB::OpenForReadOnly(options, path, families(), &rocks.families, &opened);
  rocks.db.reset(opened);
  if (!status.ok()) return failure(status, path);
  Peeked result;
  (void)rocks.db->Get(rocksdb::ReadOptions(), node_key, &result.owner);
  const std::unique_ptr<rocksdb::Iterator> it(
      rocks.db->NewIterator(rocksdb::ReadOptions(), rocks.of(node::StoreArea::rows)));
  for (const std::string& prefix : prefixes) {
    for (it->Seek(prefix); it->Valid() && it->key().starts_with(prefix); it->Next())
      result.rows.emplace(it->key().ToString(), it->value().ToString());
  }
  return result;
}

}  // namespace meshmq::store
