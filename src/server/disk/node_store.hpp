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

/// Of a damaged store the files are kept, and a new one begins with all that could be read; it says of itself
/// that it was damaged, and the core lets nobody in until that is mended. Thread rule: the control thread.
class NodeStore {
 public:
  /// Fails with one line for the operator.
  static Result<std::unique_ptr<NodeStore>> open(const config::Config& config, Logger log);

  /// An operator says that node.name is the new name of the node whose data are there; returns its old one.
  /// The next start takes them over.
  static Result<std::string> adopt(const config::Config& config);

  /// The node whose data this one takes over; empty: they are its own.
  std::string former() const { return database_->owner() == node_ ? std::string() : database_->owner(); }
  /// Everything into the core, which must be new. From here on the data are this node's.
  Result<void> load(node::Control& control);
  /// From here on batches are written. After load().
  void begin(const config::Config& config);
  /// `done` is called on the store's thread.
  void put(node::StoreBatch batch, store::CommitThread::Done done);
  SessionDatabase& sessions() { return sessions_; }
  /// Writes what was put, and lets go of the disk.
  void close();

 private:
  NodeStore(const std::string& data_dir, std::string node, Logger log)
      : path_(data_dir + "/store"),
        node_(std::move(node)),
        log_(log),
        sessions_(data_dir + "/sessions", node_, log) {}
  /// `known`: the node has been here before.
  Result<void> open(bool known);
  /// Whose data they are, or were until an address or an operator changed the name.
  bool may_have(const store::Database& database) const;
  Result<void> note(const std::string& damage);
  /// Another one in the place of one that is damaged.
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
