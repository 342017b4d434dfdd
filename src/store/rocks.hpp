#pragma once
// RocksDB as this module uses it. Its headers take seconds to compile, so this one is internal to the module.

#include <rocksdb/cache.h>
#include <rocksdb/concurrent_task_limiter.h>
#include <rocksdb/db.h>
#include <rocksdb/options.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "node/contract/store.hpp"

// RocksDB 8 moved the class Cache.
#if __has_include(<rocksdb/advanced_cache.h>)
#include <rocksdb/advanced_cache.h>
#endif

namespace meshmq::store {

inline constexpr int format = 1;
inline constexpr const char* format_key = "format";
inline constexpr const char* node_key = "node";

inline rocksdb::Slice slice(std::string_view text) {
  return {text.data(), text.size()};
}

/// Options of every database here, open or under repair.
rocksdb::DBOptions database_options();
/// One for all databases of the process.
const std::shared_ptr<rocksdb::Cache>& block_cache();
/// In the order of Rocks::families.
std::vector<rocksdb::ColumnFamilyDescriptor> families();

/// Whether the status means that files are missing or corrupt.
bool is_damage(const rocksdb::Status& status);
tl::unexpected<Error> failure(const rocksdb::Status& status, const std::string& path);

/// An open database and its families. Owned by one thread at a time.
struct Rocks {
  std::string path;
  std::shared_ptr<rocksdb::ConcurrentTaskLimiter> compactions;
  std::unique_ptr<rocksdb::DB> db;
  std::vector<rocksdb::ColumnFamilyHandle*> families;

  /// `compact_later`: no compaction begins before start_compactions(). `read_only` changes no file.
  enum class Mode : std::uint8_t { normal, compact_later, read_only };
  static Result<std::unique_ptr<Rocks>> open(const std::string& path, const rocksdb::DBOptions& options,
                                             Mode mode = Mode::normal);
  ~Rocks();

  void start_compactions() const { compactions->ResetMaxOutstandingTask(); }
  /// Of the file system; 0 if unknown.
  std::uint64_t free_bytes() const;
  rocksdb::ColumnFamilyHandle* of(node::StoreArea area) const;
};

}  // namespace meshmq::store
