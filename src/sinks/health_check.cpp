#include "sinks/health_check.hpp"

#include <boost/asio/io_context.hpp>
#include <utility>

namespace meshmq::sinks {

namespace {

constexpr Duration probe_interval_while_down{500};
/// A server that hangs may still pass a probe, so a failed write counts for more during this time.
constexpr std::chrono::seconds failed_write_memory{30};

}  // namespace

HealthCheck::HealthCheck(Host& host, Duration interval, Probe probe)
    : host_(host), interval_(interval), probe_(std::move(probe)), timer_(host.io()) {}

void HealthCheck::answered() {
  answered_at_ = Clock::now();
  write_failed_at_.reset();
  host_.set_connected(true, {});
}

void HealthCheck::unreachable(const std::string& error) {
  answered_at_ = {};
  host_.set_connected(false, error);
  if (!std::exchange(write_failed_at_, Clock::now()) && !probing_) run_probe();
}

void HealthCheck::run_probe() {
  timer_.cancel();
  if (answered_at_ != Clock::time_point() && Clock::now() < answered_at_ + interval_)
    return schedule(interval_);
  probing_ = true;
  probe_([this, began = Clock::now()](const Result<void>& result) {
    probing_ = false;
    answered_at_ > began ? schedule(interval_) : probed(result);
  });
}

void HealthCheck::probed(const Result<void>& result) {
  if (!result || (write_failed_at_ && Clock::now() > *write_failed_at_ + failed_write_memory))
    write_failed_at_.reset();
  if (!write_failed_at_) host_.set_connected(result.has_value(), result ? "" : result.error().message);
  schedule(result && !write_failed_at_ ? interval_ : probe_interval_while_down);
}

void HealthCheck::schedule(Duration delay) {
  timer_.expires_after(delay);
  timer_.async_wait([this, alive = std::weak_ptr(alive_)](boost::system::error_code error) {
    if (!error && !alive.expired() && !probing_) run_probe();
  });
}

}  // namespace meshmq::sinks
