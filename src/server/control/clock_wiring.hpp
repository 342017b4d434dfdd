#pragma once
// Runs node::TrustedClock: gives its time to all threads, and stores it for the next start.

#include <atomic>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "net/loop/worker_thread.hpp"
#include "node/control.hpp"
#include "node/trusted_clock.hpp"
#include "server/control/control_shell.hpp"
#include "server/disk/data_dir.hpp"
#include "server/system/task_threads.hpp"

namespace meshmq::server {

/// Decides nothing. From its construction on, net::read_clock() returns node time. Thread rule: the control
/// thread.
class ClockWiring {
 public:
  ClockWiring(const DataDir& data, ControlShell& shell, const std::vector<net::WorkerThread*>& workers,
              Logger log);

  /// Call when the workers run, and before the store is loaded.
  void attach(node::Control& control);
  /// Call with every tick, and before the listeners open.
  void review();
  /// Stores the final time. Call after the workers have stopped.
  void stop();

 private:
  void tell_workers(const TimeChange& change);
  /// `durably`: with fsync. A write that fails is repeated with the next one.
  void save(Now system, bool durably);

  const std::string path_;
  ControlShell& shell_;
  const std::vector<net::WorkerThread*>& workers_;
  node::TrustedClock clock_;
  node::Control* control_ = nullptr;
  TimePoint next_save_{};
  std::atomic<int> unwritten_ = 0;
  TaskThreads writer_{"clock", 1};
};

}  // namespace meshmq::server
