#include "sim/combined/troubles.hpp"

#include <algorithm>
#include <utility>

#include "node/sessions/departure/evacuation.hpp"

namespace meshmq::sim {

Troubles::Troubles(Combined& run) : run_(run), node_(run.any_node()) {
  for (const std::string& node : run_.nodes())
    local_.try_emplace(node, run_.find(node), [&run](const std::string& what) { run.violated(what); });
  const auto subscribed = [](const auto& item) { return item.second.subscribed(); };
  const Micros deadline = run_.scheduler.now_us() + 10_s;
  while (!(std::ranges::all_of(local_, subscribed) && run_.all_are_replicated()) &&
         run_.scheduler.now_us() < deadline)
    run_.wait(100_ms);
  run_.verifiable_ = false;
  ++run_.outcome_.faults;
}

void Troubles::any() {
  if (run_.nodes().size() < 3) return watch(1_s);
  const std::uint64_t dice = run_.random_.below(100);
  if (dice < 28) return slow_link();
  if (dice < 50) return hanging_disk();
  if (dice < 67) return long_partition();
  if (dice < 70) return partition_beyond_autoclean();
  dice < 94 ? leave() : backlog();
}

std::string Troubles::other_node() {
  for (;;) {
    if (const std::string& node = run_.any_node(); node != node_) return node;
  }
}

void Troubles::watch(Micros time) {
  for (const Micros end = run_.scheduler.now_us() + time; run_.scheduler.now_us() < end;) {
    // A hook server that fails refuses messages on any node.
    for (auto& [node, traffic] : local_)
      traffic.step(run_.scheduler.now_us(), may_refuse_ || run_.plan_.hooks);
    run_.wait(std::min(std::max(500_ms, run_.pace_), end - run_.scheduler.now_us()));
  }
}

bool Troubles::watch_until(const std::function<bool()>& condition) {
  const Micros end = run_.scheduler.now_us() + 60_s;
  while (!condition() && run_.scheduler.now_us() < end) watch(200_ms);
  return condition();
}

void Troubles::watch_at_leisure(Micros time) {
  const Micros pace = std::exchange(run_.pace_, std::max(run_.pace_, time / 100));
  watch(time);
  run_.pace_ = pace;
}

void Troubles::slow_link() {
  run_.note("the links to " + node_ + " are slow");
  const Micros time = 6_s + run_.up_to(10_s);
  run_.history_.begin(Outage::slow_link, node_, time);
  for (int links = 0; links < 2; ++links) {
    // Compilers evaluate arguments in different orders, and a seed must not depend on that.
    const Micros rate = 20 + run_.up_to(400);
    run_.network_.throttle(other_node(), node_, rate, time);
  }
  watch(2_s);
  watch_at_leisure(time - 1_s);
}

void Troubles::hanging_disk() {
  local_.erase(node_);
  const Micros time = 29_s + run_.up_to(25_s);
  run_.stall_disk(node_, time);
  watch_at_leisure(time - 1_s);
  const node::ControlStats stats = run_.find(node_)->control().stats();
  const bool is_linked = run_.find(node_)->linked(other_node());
  // The node learns of the stall from its first write, and then takes a moment to disconnect its clients.
  const Micros now = run_.scheduler.now_us();
  const Micros limit = run_.plan_.config.disk_stall_timeout.count() * 1_ms + 1_s;
  const auto has_timed_out = [&](const Outage& stall) { return now - stall.first_write > limit; };
  const bool is_overdue = time > 45_s && run_.history_.any(Outage::disk_stall, {now}, has_timed_out);
  if (is_overdue && stats.durable_sessions != 0 && is_linked) run_.violated(node_ + " keeps its sessions");
  watch(2_s);
}

void Troubles::isolate(Micros time) {
  run_.same_side_.insert(run_.nodes().begin(), run_.nodes().end());
  run_.same_side_.erase(node_);
  if (run_.plan_.config.pauses_minority()) local_.erase(node_);
  if (run_.random_.percent(50)) run_.keep_connections();
  run_.isolate(node_, time);
}

void Troubles::long_partition() {
  const Micros time = 65_s + run_.up_to(30_s);
  isolate(time);
  watch_at_leisure(time);
  watch_at_leisure(6_s);
}

void Troubles::partition_beyond_autoclean() {
  const Micros time = 310_s + run_.up_to(30_s);
  // A clock that is set back prolongs a delay.
  const Micros guaranteed = run_.plan_.clocks ? 230_s : 280_s;
  isolate(time);
  if (run_.plan_.config.pauses_minority()) return watch_at_leisure(time + 6_s);
  watch_at_leisure(guaranteed);
  // The routes of an autocleaned node are gone, so the guarantee ends for what is accepted later.
  run_.quiet_ = true;
  for (MessageId message = 0; message < run_.ledger_.entries().size(); ++message) {
    if (run_.ledger_.entries()[message].acknowledged_at < 0) run_.ledger_.forgive(message);
  }
  watch_at_leisure(time - guaranteed + 6_s);
}

void Troubles::return_to_full_buffers() {
  run_.keep_connections();
  run_.isolate(node_, 30_s);
  run_.wait(12_s);
  run_.quiet_ = true;
  run_.wait(17_s);
  // The local traffic must fit.
  may_refuse_ = run_.plan_.config.forward_keep_bytes < 2500;
  watch(8_s);
}

void Troubles::leave() {
  local_.erase(node_);
  if (run_.random_.percent(50)) return evacuate_and_leave();
  const std::string absent = other_node();
  // The last two members of three are no majority if one of them is down.
  if (run_.plan_.config.pauses_minority() && run_.nodes().size() == 3) local_.clear();
  local_.erase(absent);
  const Micros outage = 10_s + run_.up_to(10_s);
  run_.calm_at_ = run_.scheduler.now_us() + outage + 1_s;
  run_.power_off(absent, outage);
  watch_at_leisure(9_s);
  evacuate_and_leave();
}

void Troubles::evacuate_and_leave() {
  run_.note("evacuate " + node_);
  const std::shared_ptr<Process> process = run_.find(node_);
  std::erase(run_.names_, node_);
  run_.stopping_.insert(node_);
  run_.history_.begin(Outage::stop, node_);
  process->with_control([](node::Control& control, Now now) { (void)control.evacuation().evacuate(0, now); });
  if (!watch_until([&] { return process->control().evacuation().status().done; }))
    run_.violated(node_ + " is never evacuated");
  run_.note(node_ + " leaves");
  process->with_control([this](node::Control& control, Now now) {
    control.leave(node::OperationId(++run_.last_operation_), now);
  });
  if (!watch_until([&] { return process->control().status().running_nodes.size() == 1; }))
    run_.violated(node_ + " never leaves");
  watch(500_ms);
  run_.end_process(node_);
  run_.history_.end_cause(Outage::stop, node_);
}

void Troubles::backlog() {
  const std::size_t subscriber = run_.clients_.size() - 1;
  node_ = run_.node_of(subscriber);
  local_.erase(node_);
  run_.power_off(node_, 12_s);
  run_.move_client(subscriber);
  // Those that are offered to the failed node are not published.
  run_.submit_many({run_.clients_.back().plan.filter},
                   1100 * run_.nodes().size() / (run_.nodes().size() - 1));
  watch_at_leisure(13_s);
}

}  // namespace meshmq::sim
