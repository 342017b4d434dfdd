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

/// It lies beside the node's store, belongs to whom that belongs, and has a thread of its own. Thread rule:
/// the control thread.
class SessionDatabase {
 public:
  /// Makes a damage known for good: no client comes in before it has been looked at.
  using NoteDamage = std::function<Result<void>(const std::string& damage)>;

  SessionDatabase(const std::string& directory, std::string node, Logger log)
      : path_(directory + "/store"), reserve_(directory + "/reserve"), node_(std::move(node)), log_(log) {}

  /// The files get another name, because clients have gone on without them. Before load().
  Result<void> set_aside();
  /// Opens it, and gives all rows to the core: of a damaged one those that can be had.
  Result<void> load(node::Control& control, const NoteDamage& note);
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
  /// Goes on behind the key `last`, and keeps it up to date.
  Result<void> read(node::Control& control, std::string& last);

  std::string path_;
  std::string reserve_;
  std::string node_;
  Logger log_;
  std::unique_ptr<store::Database> database_;
  std::unique_ptr<store::CommitThread> thread_;
};

}  // namespace meshmq::server
