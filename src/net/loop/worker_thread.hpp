#pragma once
// One worker: a thread, its event loop, its clients' connections and the pure node::Worker that decides
// everything.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <thread>

#include "base/log.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "net/io/mailbox.hpp"
#include "net/loop/load_gauge.hpp"
#include "net/loop/task.hpp"
#include "node/contract/config.hpp"
#include "node/contract/messages.hpp"

namespace meshmq::net {

class ControlMailbox;
class ForwardLink;
class ForwardTransport;
class SharedRouteTable;
class SharedThread;
class WorkerLoop;

struct WorkerThreadOptions {
  node::Config node;  ///< `workers` says how many threads there are
  broker::WorkerIndex self;
  std::uint64_t incarnation = 0;  ///< passed to node::Worker
  std::uint64_t seed = 0;         ///< unpredictable, different for each worker
  std::optional<unsigned> cpu;    ///< run on this core only
  MailboxLimits mailbox;
  SharingLimits sharing;
  bool io_uring = true;         ///< node.io_uring
  bool wake_moderation = true;  ///< node.wake_moderation
  /// How long a closed connection may take to receive its queued output.
  Duration linger = std::chrono::seconds(5);
};

/// What a worker is doing; for `vm`, metrics and tests.
struct WorkerThreadStats {
  std::size_t connections = 0;
  std::size_t links = 0;
  std::size_t mailbox_messages = 0;
  std::uint64_t turns = 0;
  std::uint64_t link_turns = 0;  ///< those that read a frame of another node
  std::uint64_t busy_us = 0;     ///< spent in turns
  std::uint64_t solo_us = 0;     ///< in iterations that served only the previous client
  std::uint64_t bytes_received = 0;
  std::uint64_t bytes_sent = 0;
  std::uint64_t receive_calls = 0;
  std::uint64_t send_calls = 0;
  std::uint64_t packets_sent = 0;
};

/// Owner: the server. Life: make all workers, start() each, ..., stop() all, destroy all. `routes`, `control`
/// and `transport` must outlive it. Thread rule: every public method may be called from any thread unless it
/// says otherwise; the control thread must not wait in SharedRouteTable::commit() for a worker that waits for
/// it: workers never wait for anybody.
class WorkerThread {
 public:
  WorkerThread(WorkerThreadOptions options, const SharedRouteTable& routes, ControlMailbox& control,
               ForwardTransport& transport, Logger log);
  ~WorkerThread();

  /// `peers` are all workers of the node, this one included, in the order of their indices; they must outlive
  /// the thread.
  Result<void> start(std::span<WorkerThread* const> peers);
  /// Closes open connections, ends the thread and joins it. To disconnect clients gracefully, first send
  /// node::ShutDown and watch stats().connections. Not callable from a worker thread. All workers must be
  /// stopped before any is destroyed.
  void stop();

  broker::WorkerIndex index() const;
  WorkerThreadStats stats() const;
  /// See StepMeter::longest_us().
  std::uint64_t longest_step_us() const;

  /// Sends an order from the control core. Orders of one thread are handled in order.
  void send(node::ToWorker message);
  /// The two halves of send(), so that several messages share one wake-up.
  void leave(node::ToWorker message);
  void wake();
  /// Runs on the thread that serves this worker, within a batch of events.
  void post(Task task);

  // --- answers to ForwardTransport::dial(), and links that other nodes opened
  void forward_connected(cluster::Slot slot, std::unique_ptr<ForwardLink> link);
  void forward_failed(cluster::Slot slot);
  /// All links of one (origin, origin_worker) must come to the same worker: `origin_worker % workers` will
  /// do.
  void forward_accepted(std::string origin, std::uint16_t origin_worker, std::unique_ptr<ForwardLink> link);

  /// The worker's loop. Internal to this directory.
  WorkerLoop& loop() { return *loop_; }

 private:
  SharingLimits sharing_;
  std::optional<unsigned> cpu_;
  Logger log_;
  std::unique_ptr<WorkerLoop> loop_;
  std::unique_ptr<SharedThread> shared_;  ///< of the first worker alone
  std::thread thread_;
};

}  // namespace meshmq::net
