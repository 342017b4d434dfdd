#pragma once
// One node: all modules wired together, from start to graceful shutdown.

#include <functional>
#include <memory>
#include <string>

#include "base/result.hpp"
#include "config/contract/config.hpp"
#include "config/layers.hpp"
#include "server/disk/data_dir.hpp"
#include "server/log/log_output.hpp"
#include "server/log/process_records.hpp"

namespace meshmq::server {

struct NodeOptions {
  config::Config config;
  config::Request request;  ///< where it came from
  config::Merged settings;  ///< the same, by key
  std::string ports_file;   ///< where the real ports are written once all listeners accept; empty: nowhere
  /// A line for the operator's console: what starts and stops.
  std::function<void(const std::string&)> say;
  /// Called whenever a recovery for which start() waits has advanced.
  std::function<void()> on_progress = [] {};
};

/// The calling thread becomes the control thread. `data`, `log` and `records` must outlive it.
class NodeProcess {
 public:
  NodeProcess(NodeOptions options, const DataDir& data, LogOutput& log, ProcessRecords& records);
  ~NodeProcess();

  /// Starts the node, up to accepting clients. The error is one line for operators; destroy the object then.
  Result<void> start();
  /// After start(): the node runs, but refuses clients until its store is repaired.
  bool store_is_damaged() const;
  /// Runs until SIGTERM, SIGINT or a terminal hang-up has led to a graceful shutdown; a second signal ends
  /// the process at once. Returns a description of what could not be saved, or an empty string.
  std::string run();

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace meshmq::server
