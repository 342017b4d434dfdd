#include "server/control/clock_wiring.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <chrono>
#include <utility>

#include "net/io/clock.hpp"
#include "node/worker.hpp"
#include "server/control/await_orders.hpp"

namespace meshmq::server {

namespace {

constexpr const char* clock_file = "clock";
constexpr Duration clock_save_interval = std::chrono::seconds(1);

/// In place, which needs no free space and no change of the directory. The image has a checksum.
bool overwrite_clock_file(const std::string& path, const std::string& image, bool durably) {
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (file < 0) return false;
  const bool written = ::pwrite(file, image.data(), image.size(), 0) == static_cast<ssize_t>(image.size()) &&
                       (!durably || ::fsync(file) == 0);
  ::close(file);
  return written;
}

}  // namespace

ClockWiring::ClockWiring(const DataDir& data, ControlShell& shell,
                         const std::vector<net::WorkerThread*>& workers, Logger log)
    : path_(data.path() + "/" + clock_file),
      shell_(shell),
      workers_(workers),
      clock_(data.read(clock_file).value_or(std::string()), net::read_system_clock(), log) {
  net::set_time_base(clock_.base());
}

void ClockWiring::attach(node::Control& control) {
  control_ = &control;
  if (!clock_.time().periods.empty()) {
    tell_workers({clock_.time()});
    await_orders(workers_);
  }
  shell_.on_turn_end = [this] {
    if (control_->time_needs_review(clock_)) review();
  };
}

void ClockWiring::review() {
  const Now system = net::read_system_clock();
  const std::optional<TimeChange> change = control_->review_time(clock_, system);
  if (change) {
    if (change->goes_back()) {
      net::set_time_base(clock_.base());
      await_orders(workers_);
    }
    tell_workers(*change);
    if (change->step) await_orders(workers_);
    shell_.end_turn_soon();
  }
  net::set_time_base(clock_.base());
  if (change || (next_save_ <= system.mono && unwritten_ == 0)) save(system, change.has_value());
}

void ClockWiring::tell_workers(const TimeChange& change) {
  net::set_node_time(change.time);
  for (net::WorkerThread* worker : workers_) {
    worker->post(
        [change](net::WorkerScope& scope) { scope.worker().broker().set_time(change, scope.now()); });
  }
}

void ClockWiring::save(Now system, bool durably) {
  next_save_ = system.mono + clock_save_interval;
  ++unwritten_;
  writer_.post([this, image = clock_.image(system), durably] {
    (void)overwrite_clock_file(path_, image, durably);
    --unwritten_;
  });
}

void ClockWiring::stop() {
  if (std::exchange(control_, nullptr) == nullptr) return;
  shell_.on_turn_end = nullptr;
  save(net::read_system_clock(), true);
  writer_.drain();
}

}  // namespace meshmq::server
