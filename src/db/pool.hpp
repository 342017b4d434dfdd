#pragma once
// The connections to one database, each with a thread of its own.

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <mutex>
#include <thread>

#include "base/log.hpp"
#include "db/driver.hpp"
#include "db/sockets.hpp"

namespace meshmq::db {

/// One queue feeds all connections, so no job waits behind a slow one while another connection is idle.
/// Connections are made when jobs need them. Who submits bounds the queue. Thread rule: one owner.
class Pool {
 public:
  /// A job runs on a thread of the pool. `work` runs once more if a kept connection turns out to be dead.
  struct Job {
    std::function<Result<void>(Connection&)> work;
    std::function<void(const Result<void>&)> done;
    /// Called repeatedly, on any thread, while a write is awaited beyond its timeout.
    std::function<void()> overdue{};
    /// If not 0, the job has a connection of its own: see Connection::skip_servers().
    std::size_t skipped_servers = 0;
  };

  /// `tls` is nullptr for plain connections. Each job gets `options.timeout` from when it begins.
  Pool(const Driver& driver, Options options, std::shared_ptr<const tls::Context> tls, Logger log)
      : driver_(driver), options_(std::move(options)), tls_(std::move(tls)), log_(log) {}
  Pool(const Pool&) = delete;
  Pool& operator=(const Pool&) = delete;
  /// Breaks off the jobs that run and drops the others.
  ~Pool();

  const Options& options() const { return options_; }
  /// Jobs begin in the order of their ids. If no thread can be started, `done` is called at once.
  void submit(std::uint64_t id, Job job);
  /// Drops the job unless it has begun.
  void cancel(std::uint64_t id);
  /// Jobs that begin from now on get new connections.
  void reconnect() { ++generation_; }

 private:
  struct CachedConnection {
    std::unique_ptr<Connection> connection;
    unsigned generation = 0;
  };

  Result<void> add_thread();
  void serve();
  std::optional<Job> next_job();
  Result<void> perform(const Job& job, CachedConnection& cached, Sockets& sockets);

  const Driver& driver_;
  const Options options_;
  const std::shared_ptr<const tls::Context> tls_;
  const Logger log_;
  const Event stop_;
  ServerHints hints_;
  /// Rises with each time-out: a server that has vanished would cost one for each older connection.
  std::atomic<unsigned> generation_ = 0;
  std::vector<std::thread> threads_;
  bool short_of_threads_ = false;

  std::mutex mutex_;  ///< guards what follows
  std::condition_variable changed_;
  std::map<std::uint64_t, Job> queue_;
  std::size_t idle_ = 0;
  bool stopping_ = false;
};

}  // namespace meshmq::db
