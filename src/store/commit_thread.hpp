#pragma once
// The thread that writes to disk, so that no other thread blocks on it.

#include <condition_variable>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "base/log.hpp"
#include "base/time.hpp"
#include "node/contract/store.hpp"
#include "store/database.hpp"
#include "store/disk_reserve.hpp"

namespace meshmq::store {

/// node.store_sync
enum class SyncPolicy : std::uint8_t {
  every,     ///< a batch is confirmed after fsync
  interval,  ///< confirmed once written; fsync at intervals
  never,     ///< confirmed once written; no fsync
};

struct CommitOptions {
  SyncPolicy sync = SyncPolicy::every;
  Duration sync_interval = std::chrono::milliseconds(100);
  std::string reserve{};  ///< file of a DiskReserve; empty: none
  std::string thread_name = "store-writer";
  /// A batch of up to this many rows is returned even after a success, so that another thread frees it.
  std::size_t returned_rows_max = 0;
};

/// Group commit: the batches that arrive during one write form the next.
/// Thread rule: put() from any thread; created and stopped by its owner.
class CommitThread {
 public:
  /// Called on this thread, in the order of put(), once for each batch. Must not block.
  using Done = std::function<void(node::StoreOutcome outcome)>;

  CommitThread(std::unique_ptr<Database> database, CommitOptions options, Logger log);
  ~CommitThread();

  void put(node::StoreBatch batch, Done done);
  /// `reader` runs on this thread, after the batches that were put before it. It must not block.
  using Reader = std::function<void(const Database&)>;
  void read(Reader reader);
  /// Writes the remaining batches, syncs, closes the database and ends the thread. Later batches are
  /// discarded.
  void stop();

 private:
  struct Submission {
    node::StoreBatch batch;
    Done done;
    Reader reader{};  ///< instead of both
  };

  void run();
  /// Takes the waiting submissions. Returns false once stopped and none is left.
  bool take(std::vector<Submission>& submissions);
  void submit(Submission submission);
  void serve(std::span<Submission> submissions);
  void commit(std::span<Submission> submissions);
  Result<void> write();
  void log_retry(const Error& error);
  /// Describes a shortage of disk space for operators; empty if there is none.
  std::string shortage();
  void sync_now();

  std::unique_ptr<Database> database_;
  const CommitOptions options_;
  Logger log_;
  DiskReserve reserve_;
  std::mutex mutex_;
  std::condition_variable wake_;
  std::vector<Submission> queue_;
  bool stopping_ = false;
  bool unsynced_ = false;  ///< of the thread
  bool write_failed_ = false;
  std::chrono::steady_clock::time_point next_retry_log_{};
  Errc logged_error_ = Errc::io;
  bool sync_failed_ = false;
  std::vector<node::StoreBatch> batches_;  ///< scratch
  std::thread thread_;
};

}  // namespace meshmq::store
