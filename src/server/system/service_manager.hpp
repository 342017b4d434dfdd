#pragma once
// Notifications to systemd, or any service manager that sets NOTIFY_SOCKET: sd_notify(3).

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/log.hpp"

namespace meshmq::server {

/// How long a stop may take beyond cluster.handover_wait.
inline constexpr std::chrono::seconds stop_wait{60};

/// Detects stalled threads: each has a counter that grows while it makes progress. Thread rule: one owner.
class Pulse {
 public:
  /// True if every number has changed since the last call; the first call has nothing to compare with.
  bool goes_on(const std::vector<std::uint64_t>& turns);
  /// The first number that had not changed at the last call.
  std::optional<std::size_t> stalled() const { return stalled_; }

 private:
  std::vector<std::uint64_t> last_;
  std::optional<std::size_t> stalled_;
};

/// Does nothing without a service manager. The watchdog (WatchdogSec=) is fed from the control thread's loop,
/// and only while all workers make progress, so a stalled thread of either kind leads to a restart.
/// Thread rule: one owner, the control thread.
class ServiceManager {
 public:
  /// `turns` of the workers; called on the control thread. They must grow several times in half the
  /// watchdog's time.
  ServiceManager(boost::asio::io_context& io, std::function<std::vector<std::uint64_t>()> turns,
                 Logger log = {});

  /// Before ready(); to be called regularly. A new status is progress, which extends TimeoutStartSec=.
  /// Returns whether it is new.
  bool starting(const std::string& status);
  bool has_started() const { return started_; }
  /// Clients are accepted, or are again after reloading().
  void ready(const std::string& status);
  void reloading();
  /// Extends the stop timeout (TimeoutStopSec=) if it is too short for cluster.handover_wait.
  void stopping(std::chrono::milliseconds handover_wait = {});
  /// For `systemctl status`.
  void status(const std::string& text);

 private:
  void arm_watchdog();
  void check_workers();

  std::function<std::vector<std::uint64_t>()> turns_;
  Logger log_;
  boost::asio::steady_timer timer_;
  std::chrono::microseconds interval_{0};  ///< 0: there is no watchdog
  Pulse pulse_;
  bool armed_ = false;
  bool started_ = false;
  std::string start_status_;
};

}  // namespace meshmq::server
