// The faults of the combined mode.

#include <algorithm>

#include "sim/combined/combined.hpp"
#include "sim/combined/minority.hpp"

namespace meshmq::sim {

namespace {

/// A failover begins this much later, so a fault is over this much later.
Micros lease_wait(const Plan& plan) {
  return plan.config.pauses_minority() ? 5_s : 0;
}

}  // namespace

// ---------------------------------------------------------------- steps

void Combined::start(const std::string& node) {
  note("start " + node);
  history_.end_cause(Outage::down, node);
  node::Config& config = configs_[node];
  if (names_.size() == 1)
    config.broker.worker_count = config.workers = static_cast<std::uint16_t>(1 + random_.below(3));
  // The number of a zone depends on the listeners, which may have changed.
  if (random_.percent(50)) std::ranges::reverse(config.broker.more_zones);
  configure_rules(launch(config, ++starts_));
}

void Combined::crash(const std::string& node) {
  note("crash " + node);
  history_.begin(Outage::crash, node);
  end_process(node);
}

void Combined::end_process(const std::string& node) {
  ++outcome_.faults;
  const bool follows_closely =
      plan_.faults == FaultKind::crashes || scheduler.now_us() < last_crash_ + 4_s + lease_wait(plan_);
  const bool risks_wills = last_crash_ != 0 && follows_closely && plan_.nodes > 1;
  last_crash_ = scheduler.now_us();
  add_counted(*find(node), counted_);
  counted_.ids_dropped += find(node)->control().stats().stored_ids_overflow;
  stopping_.erase(node);
  kill(node);
  for (Client& client : clients_) {
    if (client.node == node && !client.device->ready()) client.device->vanish();
    if (risks_wills && (client.node == node || !client.device->is_served())) client.will_at_risk = true;
  }
}

void Combined::power_off(const std::string& node, Micros time) {
  note(node + " loses power");
  for (const std::string& other : names_) {
    if (other == node) continue;
    network_.silence(node, other);
    scheduler.after(time, [this, node, other] { network_.reconnect_link(node, other); });
  }
  crash(node);
  scheduler.after(time + 1_ms, [this, node] { start(node); });
}

void Combined::stop(const std::string& node, std::function<void()> stopped) {
  note("stop " + node);
  ++outcome_.faults;
  stopping_.insert(node);
  history_.begin(Outage::stop, node);
  find(node)->stop([this, node, stopped = std::move(stopped)] {
    note(node + " has stopped");
    end_process(node);
    stopped();
  });
}

void Combined::lose(const std::string& node, Micros until_removed) {
  note(node + " is lost for good");
  disk_lost_at_ = scheduler.now_us();
  crash(node);
  std::erase(names_, node);
  scheduler.after(until_removed, [this, node] { remove(node); });
}

/// The operator tries until no member lists the node any more.
void Combined::remove(const std::string& node) {
  bool removed = true;
  for (const auto& [name, process] : processes_) {
    const node::ClusterStatus status = process->control().status();
    removed = removed && std::ranges::count(status.running_nodes, node) == 0;
    if (std::ranges::count(status.stopped_nodes, node) == 0 || !std::exchange(removed, false) ||
        process->paused())
      continue;
    process->with_control([&](node::Control& control, Now now) {
      // A node without a majority refuses force-leave. `cluster recover` removes all that it cannot reach.
      if (!control.paused()) return control.force_leave(node::OperationId(++last_operation_), node, now);
      if (std::ranges::equal(status.running_nodes, names_)) (void)control.recover(true, now);
    });
  }
  if (removed) return history_.end_cause(Outage::down, node);
  scheduler.after(1_s, [this, node] { remove(node); });
}

void Combined::partition(const std::string& a, const std::string& b, Micros time) {
  if (a == b || network_.is_cut(a, b)) return;
  note("partition between " + a + " and " + b);
  ++outcome_.faults;
  history_.begin(Outage::partition, a, time, b);
  if (plan_.config.pauses_minority()) Minority::watch_partition(*this, a, b, time);
  calm_at_ = std::max(calm_at_, scheduler.now_us() + time);
  network_.cut(a, b);
  scheduler.after(time, [this, a, b] {
    note("end of the partition between " + a + " and " + b);
    network_.reconnect_link(a, b);
  });
}

void Combined::isolate(const std::string& node, Micros time) {
  for (const std::string& other : names_) partition(node, other, time);
}

/// In one of three ways: paused, isolated, or cut off from the node that has its replica.
void Combined::make_unreachable(const std::string& node, Micros time) {
  verifiable_ = false;
  const std::uint64_t way = random_.below(3);
  if (way == 0) return isolate(node, time);
  const auto next = std::upper_bound(names_.begin(), names_.end(), node);
  if (way == 1) return partition(node, next == names_.end() ? names_.front() : *next, time);
  pause(node, time);
}

void Combined::pause(const std::string& node, Micros time) {
  note("pause " + node);
  ++outcome_.faults;
  history_.begin(Outage::partition, node, time);
  find(node)->pause(time);
}

void Combined::stall_disk(const std::string& node, Micros time) {
  note("the disk of " + node + " hangs for " + std::to_string(time / 1000) + " ms");
  history_.begin(Outage::disk_stall, node, time);
  disk(node).hang(time);
}

// ---------------------------------------------------------------- clocks

void Combined::set_clock(const std::string& node, WallMillis error) {
  clock_errors_[node] = error;
  if (const auto process = find(node)) process->set_skew(error);
}

/// A wrong clock does not count as a fault, so it excuses no loss, duplicate or delay.
void Combined::disturb_clocks() {
  // A delayed message waits for a clock that was set back, and must fall due while the cluster settles.
  constexpr WallMillis error_max = 15'000;
  if (over_) return;
  scheduler.after(up_to(100_ms), [this] { disturb_clocks(); });
  const std::string& node = any_node();
  const WallMillis drift = node < names_[names_.size() / 2] ? -up_to(40) : up_to(40);
  const bool jumps = random_.percent(5);
  const WallMillis error = jumps ? up_to(2 * error_max) - error_max : clock_errors_[node] + drift;
  if (jumps) note("the clock of " + node + " is off by " + std::to_string(error) + " ms");
  set_clock(node, std::clamp(error, -error_max, error_max));
}

// ---------------------------------------------------------------- overlapping faults

void Combined::crash_and_restart(const std::string& node) {
  if (find(node) == nullptr) return;
  crash(node);
  scheduler.after(up_to(random_.percent(70) ? 500_ms : 8_s), [this, node] {
    start(node);
    if (!over_ && random_.percent(20))
      scheduler.after(up_to(20_ms), [this, node] { crash_and_restart(node); });
  });
}

void Combined::stop_and_restart(const std::string& node) {
  if (serving(node) == nullptr) return;
  stop(node, [this, node] { scheduler.after(up_to(1500_ms), [this, node] { start(node); }); });
}

void Combined::next_overlapping_fault() {
  if (over_) return;
  scheduler.after(up_to(2_s), [this] { next_overlapping_fault(); });
  const std::uint64_t dice = random_.below(100);
  const std::string& node = any_node();
  if (dice < 45) return crash_and_restart(node);
  if (dice < 52) {
    for (const std::string& each : names_) crash_and_restart(each);
    return;
  }
  if (dice < 62) return stop_and_restart(node);
  if (dice < 72) return serving(node) != nullptr ? make_unreachable(node, up_to(12_s)) : void();
  if (dice >= 94) return fill_disk(node, up_to(12_s));
  ++outcome_.faults;
  if (dice < 77) return stall_disk(node, up_to(12_s));
  history_.begin(Outage::slowness, node);
  disk(node).set_delay(random_.percent(50) ? 1_ms : 60_ms);
}

void Combined::fill_disk(const std::string& node, Micros time) {
  note("the disk of " + node + " is full");
  ++outcome_.faults;
  history_.begin(Outage::disk_full, node, time);
  disk(node).set_full(true);
  scheduler.after(time, [this, node] { disk(node).set_full(false); });
}

// ---------------------------------------------------------------- one fault at a time

bool Combined::all_are_replicated() {
  return std::ranges::all_of(names_, [this](const std::string& node) {
    const auto process = serving(node);
    return process != nullptr && process->control().stats().session_copies != 0;
  });
}

void Combined::return_with(const std::string& node, const Disk::Rows& rows) {
  note(node + " will return with " + std::to_string(rows.size()) + " rows");
  disk_lost_at_ = scheduler.now_us();
  crash(node);
  disk(node).restore(rows);
  const Micros away = up_to(random_.percent(50) ? 100_ms : 1500_ms);
  calm_at_ = scheduler.now_us() + away + 1_s;
  scheduler.after(away, [this, node] { start(node); });
}

void Combined::next_single_fault() {
  if (over_) return;
  scheduler.after(up_to(1_s), [this] { next_single_fault(); });
  if (scheduler.now_us() < calm_at_ || names_.size() < 2 || !all_are_replicated()) return;
  if (outcome_.faults != 0 && scheduler.now_us() < calm_at_ + lease_wait(plan_)) return;
  history_.losses_are_repaired();
  if (outcome_.faults == 0) faults_until_ += lease_wait(plan_);
  const std::string node = clients_[random_.below(clients_.size())].node;
  if (find(node) == nullptr) return;
  const std::uint64_t dice = random_.below(100);
  calm_at_ = scheduler.now_us() + 1500_ms;
  // The wills of a node that is removed before all members have noticed its failure are not published.
  const Micros noticed =
      std::ranges::count(plan_.clients, ClientPlan::Role::will, &ClientPlan::role) != 0 ? 200_ms : 0;
  if (dice < 28) return lose(node, noticed + up_to(random_.percent(20) ? 300_ms : 6_s));
  if (dice < 34) {
    const Micros outage = up_to(14_s);
    faults_until_ = std::max(faults_until_, scheduler.now_us() + outage);
    calm_at_ += outage;
    return power_off(node, outage);
  }
  if (dice < 44) return return_with(node, Disk::Rows(disk(node).rows()));
  if (dice < 55) return return_with(node, {});
  if (dice < 70)
    return scheduler.after(300_ms, [this, node, old = disk(node).rows()] { return_with(node, old); });
  if (dice < 82) return stop_and_restart(node);
  const Micros time = up_to(random_.percent(95) ? 12_s : 70_s);
  calm_at_ += time;
  faults_until_ = std::max(faults_until_, std::min(calm_at_, scheduler.now_us() + 10_s));
  make_unreachable(node, time);
}

}  // namespace meshmq::sim
