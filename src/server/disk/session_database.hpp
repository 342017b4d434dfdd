#pragma once
// The database of durable sessions from opening to closing.

#include <functional>
#include <memory>
#include <string>

#include "base/log.hpp"
#include "base/result.hpp"
#include "node/control.hpp"
#include "store/commit_thread.hpp"

namespace meshmq::server {

/// It lies next to the node's store, has the same owner, and has a thread of its own.
/// Thread rule: the control thread.
class SessionDatabase {
 public:
  /// Records damage permanently: no client is accepted until it has been dealt with.
  using NoteDamage = std::function<Result<void>(const std::string& damage)>;

  SessionDatabase(const std::string& directory, std::string node, Logger log)
      : path_(directory + "/store"), reserve_(directory + "/reserve"), node_(std::move(node)), log_(log) {}

  /// Renames the files, because clients have continued without them. Call it before load().
  Result<void> set_aside();
  /// Opens the database and loads all rows into the core; from a damaged one, those that can be read.
  Result<void> load(node::Control& control, const NoteDamage& note);
  /// Instead of load(): see store::Database::downgrade().
  Result<void> downgrade() const;
  void begin(store::CommitOptions options);
  /// `done` is called on the database's thread.
  void put(node::StoreBatch batch, store::CommitThread::Done done) {
    if (thread_) thread_->put(std::move(batch), std::move(done));
  }
  void query(store::CommitThread::Reader reader) {
    if (thread_) thread_->read(std::move(reader));
  }
  void close() {
    if (thread_) thread_->stop();
  }

 private:
  /// Continues reading after the key `last`, and updates `last`.
  Result<void> read(node::Control& control, std::string& last);

  std::string path_;
  std::string reserve_;
  std::string node_;
  Logger log_;
  std::unique_ptr<store::Database> database_;
  std::unique_ptr<store::CommitThread> thread_;
};

}  // namespace meshmq::server
