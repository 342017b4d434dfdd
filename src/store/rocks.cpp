#include "store/rocks.hpp"

#include <fmt/format.h>
#include <rocksdb/env.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/listener.h>
#include <rocksdb/slice_transform.h>
#include <rocksdb/table.h>

#include <cstdarg>

#include "os/thread.hpp"
#include "store/free_space.hpp"

namespace meshmq::store {

namespace {

/// Discards RocksDB's info log, whose writer aborts the process if the disk is full. Errors that matter are
/// returned as a status.
class NullLogger final : public rocksdb::Logger {
 public:
  NullLogger() : Logger(rocksdb::FATAL_LEVEL) {}
  using Logger::Logv;
  void Logv(const char*, va_list) override {}
};

/// Disables RocksDB's automatic recovery: Database::open_files() handles failures.
class NoRecovery final : public rocksdb::EventListener {
 public:
  void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason, rocksdb::Status, bool* automatic) override {
    *automatic = false;
  }
};

rocksdb::ColumnFamilyOptions family_options() {
  rocksdb::ColumnFamilyOptions options;
  options.write_buffer_size = 8 * 1024 * 1024;
  options.max_write_buffer_number = 2;
  options.compression = rocksdb::kLZ4Compression;
  options.level_compaction_dynamic_level_bytes = true;
  // Inserts use the position of the last key with the same first byte as a hint.
  options.memtable_insert_with_hint_prefix_extractor.reset(rocksdb::NewCappedPrefixTransform(1));
  rocksdb::BlockBasedTableOptions table;
  // Newer versions of RocksDB default to formats that Debian 12's cannot read.
  table.format_version = 5;
  table.checksum = rocksdb::kXXH3;
  table.block_cache = block_cache();
  table.cache_index_and_filter_blocks = true;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return options;
}

/// For the bodies of segments. A flush deletes the oldest and adds the newest, so its file overlaps all
/// others. A small first level splits it, and then no compaction needs disk space for a copy of the backlog.
void keep_compactions_small(rocksdb::ColumnFamilyOptions& options) {
  options.target_file_size_base = options.write_buffer_size;
  options.max_bytes_for_level_base = 2 * options.write_buffer_size;
  options.max_compaction_bytes = 4 * options.write_buffer_size;
}

}  // namespace

const std::shared_ptr<rocksdb::Cache>& block_cache() {
  static const auto cache = rocksdb::NewLRUCache(8 * 1024 * 1024);
  return cache;
}

rocksdb::DBOptions database_options() {
  rocksdb::DBOptions options;
  options.create_if_missing = true;
  options.create_missing_column_families = true;
  options.db_write_buffer_size = 32 * 1024 * 1024;
  options.max_total_wal_size = 64 * 1024 * 1024;
  // RocksDB aborts if it cannot start the further threads.
  options.max_file_opening_threads = 1;
  options.max_open_files = 256;
  options.info_log = std::make_shared<NullLogger>();
  options.listeners.push_back(std::make_shared<NoRecovery>());
  options.max_bgerror_resume_count = 0;  // last_opening.cpp identifies this version by it
  options.bytes_per_sync = 1024 * 1024;
  return options;
}

std::vector<rocksdb::ColumnFamilyDescriptor> families() {
  std::vector<rocksdb::ColumnFamilyDescriptor> result;
  for (const std::string& name :
       {rocksdb::kDefaultColumnFamilyName, std::string("rows"), std::string("sessions")})
    result.emplace_back(name, family_options());
  keep_compactions_small(result.front().options);
  return result;
}

bool is_damage(const rocksdb::Status& status) {
  return status.IsCorruption() || status.IsPathNotFound() || status.IsNotFound();
}

tl::unexpected<Error> failure(const rocksdb::Status& status, const std::string& path) {
  const Errc code = is_damage(status) ? Errc::malformed : Errc::io;
  return fail(code, fmt::format("the store {} {}: {}", path,
                                is_damage(status) ? "is damaged" : "cannot be used", status.ToString()));
}

Result<std::unique_ptr<Rocks>> Rocks::open(const std::string& path, const rocksdb::DBOptions& options,
                                           Mode mode) {
  auto rocks = std::make_unique<Rocks>();
  rocks->path = path;
  rocks->compactions.reset(rocksdb::NewConcurrentTaskLimiter("compactions", 0));
  if (mode == Mode::normal) rocks->start_compactions();
  auto wanted = store::families();
  for (auto& family : wanted) family.options.compaction_thread_limiter = rocks->compactions;
  rocksdb::DB* opened = nullptr;
  rocksdb::Status status;
  const auto started = os::start_library_threads("rocksdb", [&] {
    status = mode == Mode::read_only
                 ? rocksdb::DB::OpenForReadOnly(options, path, wanted, &rocks->families, &opened)
                 : rocksdb::DB::Open(options, path, wanted, &rocks->families, &opened);
  });
  // RocksDB is not exception-safe, and has left the database half open.
  if (!started) os::exit_for_lack_of_threads(started.error());
  rocks->db.reset(opened);
  if (!status.ok()) return failure(status, path);
  return rocks;
}

Rocks::~Rocks() {
  for (rocksdb::ColumnFamilyHandle* family : families) db->DestroyColumnFamilyHandle(family);
  if (db) db->Close();
}

std::uint64_t Rocks::free_bytes() const {
  return free_space(path).value_or(UINT64_MAX);
}

rocksdb::ColumnFamilyHandle* Rocks::of(node::StoreArea area) const {
  switch (area) {
    case node::StoreArea::rows:
    case node::StoreArea::replicas:
      return families[1];
    case node::StoreArea::sessions:
    case node::StoreArea::journal:
      return families[2];
  }
  return families[0];  // node::about_store
}

}  // namespace meshmq::store
