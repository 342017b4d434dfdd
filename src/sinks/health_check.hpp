#pragma once
// Keeps the reported state of a destination current, from its writes or else from probes.

#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/time.hpp"
#include "sinks/destination.hpp"

namespace meshmq::sinks {

/// Thread rule: the sinks thread.
class HealthCheck {
 public:
  /// Calls back from the loop, and not after this is destroyed.
  using Probe = std::function<void(Destination::Tested)>;

  /// `host` must outlive it.
  HealthCheck(Host& host, Duration interval, Probe probe);

  void start() { run_probe(); }
  /// The server has answered a write, whatever it said.
  void answered();
  void unreachable(const std::string& error);

 private:
  using Clock = std::chrono::steady_clock;

  void run_probe();
  void probed(const Result<void>& result);
  void schedule(Duration delay);

  Host& host_;
  const Duration interval_;
  const Probe probe_;
  boost::asio::steady_timer timer_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>();
  Clock::time_point answered_at_{};
  /// Of the last write, unless a write has been answered or a probe has failed since.
  std::optional<Clock::time_point> write_failed_at_;
  bool probing_ = false;
};

}  // namespace meshmq::sinks
