#pragma once
// Disconnects clients at a given rate, evenly from all workers.

#include <cstddef>
#include <cstdint>
#include <set>
#include <vector>

#include "base/time.hpp"
#include "node/contract/ports.hpp"

namespace meshmq::node {

/// Asks the workers in rounds; each round's answers say how many clients are left. Thread rule: one owner.
class ClientShedding {
 public:
  static constexpr Duration round_interval = std::chrono::milliseconds(200);

  ClientShedding(std::uint16_t workers, ControlPorts& ports)
      : ports_(ports), connections_(workers), sessions_(workers) {}

  /// Starts counting; nobody is disconnected before allow().
  void begin(std::size_t rate, Now now);
  /// No client is disconnected or refused any more.
  void end();
  bool on() const { return on_; }
  /// Sets how many clients may be disconnected from now on, and whether new ones are refused.
  void allow(std::size_t count, bool turn_away) {
    allowance_ = count;
    turn_away_ = turn_away;
  }
  void handle(const SentAway& m);
  void tick(Now now);

  /// All workers have reported their number of clients.
  bool counted() const { return on_ && uncounted_.empty(); }
  std::size_t connections() const;
  std::size_t sessions() const;
  /// Disconnected since begin().
  std::size_t sent() const { return sent_; }
  std::size_t rate() const { return rate_; }

 private:
  void ask(std::size_t quota);

  ControlPorts& ports_;
  std::vector<std::size_t> connections_;  ///< by worker, as last reported
  std::vector<std::size_t> sessions_;
  std::set<std::uint16_t> uncounted_;
  std::set<std::uint16_t> asked_;
  bool on_ = false;
  bool turn_away_ = false;
  std::size_t rate_ = 0;
  std::size_t allowance_ = 0;
  std::size_t sent_ = 0;
  double credit_ = 0;  ///< clients that the rate allows by now
  TimePoint last_{};
};

}  // namespace meshmq::node
