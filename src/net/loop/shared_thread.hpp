#pragma once
// The first worker's thread, which serves all workers while the load is small.

#include <cstdint>
#include <future>
#include <optional>
#include <vector>

#include "net/io/mailbox.hpp"
#include "net/io/poller.hpp"
#include "net/loop/load_gauge.hpp"
#include "net/loop/wake_moderation.hpp"

namespace meshmq::net {

class WorkerLoop;

/// Waking a thread costs more than a message does. So the host invites the other workers when the load is
/// small: each one's thread lends its loop, between two turns, and waits until it is given back. A loop has
/// one thread at any time; mailbox and promise order their accesses. Thread rule: the host's, unless marked.
class SharedThread {
 public:
  /// The first of `loops` is the host.
  SharedThread(const std::vector<WorkerLoop*>& loops, const SharingLimits& limits);

  /// Serves until the host is stopped.
  void run();
  /// Any thread. Returns false unless the caller's own thread serves `loop`, which then needs no wake.
  static bool rouse_here(const WorkerLoop& loop);

 private:
  /// The lender goes on when its promise is destroyed, wherever that happens.
  struct Loan {
    std::uint16_t worker;
    std::promise<void> promise;
  };
  struct Seat {
    WorkerLoop* loop = nullptr;
    std::optional<Loan> loan{};
    Readiness watched{};
    bool awake = false;       ///< is in awake_
    bool has_events = false;  ///< the kernel says so
  };

  /// Lends a worker's loop to the host. Runs on that worker's thread.
  void lend(std::uint16_t worker);
  void seat_lent_loops();
  void rouse(Seat& seat);
  void serve_lent_loops();
  void give_back(Seat& seat);
  void balance(const WorkerLoop& served);

  WorkerLoop& host_;
  std::vector<Seat> seats_;  ///< by WorkerIndex; the host's never has a loan
  std::vector<Seat*> awake_;
  std::vector<Seat*> serving_;
  Mailbox<Loan> loans_;
  Poller::Watcher watcher_;
  LoadGauge gauge_;
  WakeModeration moderation_;
};

}  // namespace meshmq::net
