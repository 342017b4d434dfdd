#pragma once
// A node's database: rows in areas, batches that are written whole.

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/log.hpp"
#include "base/result.hpp"
#include "node/contract/store.hpp"
#include "store/confirmed.hpp"
#include "store/read_thread.hpp"
#include "store/reclaimer.hpp"

namespace rocksdb {
class Env;
}

namespace meshmq::node::segments {
class SegmentStore;
}

namespace meshmq::store {

class Checkpoint;
struct Rocks;

/// Whether a write is fsynced before it returns. Without fsync it survives a crash of the process, but not of
/// the machine.
enum class Sync : std::uint8_t { no, yes };

/// The rows of a journal pass through a node::segments::SegmentStore.
enum class Contents : std::uint8_t { tables, journal };

/// Whether the cause is a full disk or quota.
bool is_out_of_space(const Error& error);

/// RocksDB in a directory of its own, with one column family for each area. Owned by one thread at a time.
/// Limits: 32 MB of memory for what is not in files yet, 8 MB of cache.
class Database {
 public:
  /// Opens the database, or creates it. Errc::malformed: it is damaged (repair() salvages the rest);
  /// Errc::unsupported: a later version wrote it; Errc::io: a disk error. The error is worded for operators.
  /// `env` replaces the file system, in tests.
  static Result<std::unique_ptr<Database>> open(const std::string& path, const std::string& node,
                                                Contents contents = Contents::tables,
                                                rocksdb::Env* env = nullptr);
  /// Changes no file. Only the const methods may be used.
  static Result<std::unique_ptr<Database>> open_read_only(const std::string& path, Contents contents);

  ~Database();

  /// The name of the node that created or adopted the database.
  const std::string& owner() const { return owner_; }
  Result<void> set_owner(const std::string& node);

  /// Calls visit(key, value) for the area's rows after `after`, in key order. Errc::malformed: the rows after
  /// the last one visited cannot be read.
  using Visit = std::function<void(std::string_view key, std::string_view value)>;
  Result<void> for_each(node::StoreArea area, const Visit& visit, std::string_view after = {}) const;
  Result<node::StorePage> read(const node::StoreQuery& query) const;
  /// The same, but the keys of a journal are read on another thread, as they are now, while writing goes on.
  /// Answers come in the order of the calls.
  using PageDone = std::function<void(Result<node::StorePage>)>;
  void read(node::StoreQuery query, PageDone done) const;
  /// Has all writes so far, whether fsynced or not.
  Result<std::shared_ptr<const Checkpoint>> checkpoint() const;
  /// Compactions wait for this call or the first write: they would slow the reading at a start.
  void start_compactions();
  /// Writes the batches in order. After a failure, a prefix of them is written, and the next one perhaps in
  /// part. The next call then reopens the database. If that fails, it stays readable unless it is damaged.
  Result<void> write(std::span<const node::StoreBatch> batches, Sync sync);
  /// Fsyncs what was written without Sync::yes.
  Result<void> sync();
  /// Starts to return the space of deleted rows, if that is due. Call after each write, and about once a
  /// second while wants_reclaim().
  void reclaim(Reclaimer::Clock::time_point now);
  bool wants_reclaim() const { return reclaimer_ && reclaimer_->pending(); }
  /// Whether a journal's background work has failed on a nearly full disk. No write may come to reveal that.
  bool compaction_lacks_space() const;
  /// Reopens the database. If that fails, the next write tries again and reports the error.
  void resume_compactions();

  /// Converts a journal to the format of version 0.2, unless that means rewriting more than `bytes_max`. It
  /// can be interrupted at any time.
  Result<void> downgrade(std::uint64_t bytes_max = UINT64_MAX);
  /// After a repair: makes the segments of a journal readable whose headers it has lost.
  Result<void> restore_headers();

 private:
  Database(std::string path, Contents contents, rocksdb::Env* env);
  Result<void> check(const std::string& node);
  Result<void> open_files(bool preallocates = true);
  /// Loads the catalog of a journal if necessary.
  Result<node::segments::SegmentStore*> journal() const;
  Result<node::StorePage> read_raw(const node::StoreQuery& query) const;
  Result<void> write_raw(std::span<const node::StoreBatch> batches, Sync sync);
  void confirm();

  std::string path_;
  Contents contents_;
  rocksdb::Env* env_;
  std::unique_ptr<Rocks> rocks_;                ///< read-only or null while reopening fails
  mutable std::optional<Reclaimer> reclaimer_;  ///< of rocks_
  mutable std::unique_ptr<node::segments::SegmentStore>
      segments_;  ///< null until needed, and after a failed write
  std::string owner_;
  Confirmed confirmed_;
  std::uint64_t written_ = 0;  ///< the sequence number of the last successful write
  Result<void> writable_;      ///< after an error, the database must be reopened before the next write
  mutable ReadThread reader_;  ///< it uses rocks_, so it ends first
};

/// Opening needs space too, so stale checkpoints are deleted, and on a full disk the file of a DiskReserve.
Result<std::unique_ptr<Database>> open_using_reserve(const std::string& path, const std::string& node,
                                                     Contents contents, const std::string& reserve);

}  // namespace meshmq::store
