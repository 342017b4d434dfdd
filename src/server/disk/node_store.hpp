#pragma once
// The node's store from opening to closing.

#include <memory>
#include <string>

#include "base/log.hpp"
#include "base/result.hpp"
#include "config/contract/config.hpp"
#include "node/control.hpp"
#include "server/disk/session_database.hpp"
#include "store/commit_thread.hpp"

namespace meshmq::server {

/// If the store is damaged, its files are preserved and a new store begins with all that could be read. The
/// new one is marked as damaged, and the core refuses all clients until that is repaired.
/// Thread rule: the control thread.
class NodeStore {
 public:
  /// Whether the data directory has a store, intact or not.
  static bool exists(const config::Config& config);
  /// Opens or creates the store. The error is one line for operators.
  static Result<std::unique_ptr<NodeStore>> open(const config::Config& config, Logger log);

  /// Records that node.name is the new name of the node that owns the data, and returns the old name. The
  /// next start takes the data over.
  static Result<std::string> adopt(const config::Config& config);
  /// Converts the session store of a stopped node to the format of version 0.2.
  static Result<void> downgrade(const config::Config& config);

  /// The node whose data this one takes over; empty: they are its own.
  std::string former() const { return database_->owner() == node_ ? std::string() : database_->owner(); }
  /// Loads all rows into the core, which must be new. From here on the data belong to this node.
  Result<void> load(node::Control& control);
  /// Starts writing batches. Call it after load().
  void begin(const config::Config& config);
  /// `done` is called on the store's thread.
  void put(node::StoreBatch batch, store::CommitThread::Done done);
  void query(store::CommitThread::Reader reader) {
    if (thread_) thread_->read(std::move(reader));
  }
  SessionDatabase& sessions() { return sessions_; }
  /// Writes the pending batches and closes the database.
  void close();

 private:
  NodeStore(const std::string& data_dir, std::string node, Logger log)
      : path_(data_dir + "/store"),
        node_(std::move(node)),
        log_(log),
        sessions_(data_dir + "/sessions", node_, log) {}
  /// `known`: the node has been here before.
  Result<void> open(bool known);
  /// Whether the data belong to this node, or did until a new address or an operator changed its name.
  bool may_have(const store::Database& database) const;
  Result<void> note(const std::string& damage);
  /// Replaces a damaged database with a repaired one.
  Result<void> repair(const std::string& damage);
  Result<bool> load(node::Control& control, node::StoreArea area);

  std::string path_;
  std::string node_;
  Logger log_;
  SessionDatabase sessions_;
  std::unique_ptr<store::Database> database_;
  std::unique_ptr<store::CommitThread> thread_;
};

}  // namespace meshmq::server
