#include "sim/losses.hpp"

#include <algorithm>

namespace meshmq::sim {

Losses::Losses(std::uint64_t seed, std::uint64_t nodes, bool verbose)
    : Crashes(seed, nodes != 0 ? nodes : 3 + seed % 7, verbose) {
  wandering_ = true;
  exact_ = true;
  copies_ = random_.percent(80) ? 1 : 2;
  rough_time_ = 4_s;
}

bool Losses::all_are_copied() {
  return std::all_of(names_.begin(), names_.end(), [this](const std::string& node) {
    const auto process = find(node);
    return process != nullptr && process->control().ready() && process->control().stats().session_copies != 0;
  });
}

void Losses::misfortune() {
  if (over_) return;
  scheduler.after(static_cast<Micros>(random_.below(1_s)), [this] { misfortune(); });
  if (scheduler.now_us() < calm_at_ || names_.size() < 2 || !all_are_copied()) return;
  const std::string node = users_[random_.below(users_.size())].home;
  if (find(node) == nullptr) return;
  const std::uint64_t dice = random_.below(100);
  calm_at_ = scheduler.now_us() + 1500_ms;
  if (dice < 30) return lose(node);
  if (dice < 45) return return_with(node, Disk::Rows(disk(node).rows()));
  if (dice < 60) return return_with(node, {});
  if (dice < 80) {
    scheduler.after(300_ms, [this, node, old = disk(node).rows()] { return_with(node, old); });
    return;
  }
  exact_ = false;
  ++outcome_.faults;
  const Micros time = static_cast<Micros>(random_.below(random_.percent(90) ? 12_s : 70_s));
  calm_at_ += time;
  rough_until_ = std::max(rough_until_, std::min(calm_at_, scheduler.now_us() + 10_s));
  if (dice < 90) return cut_from_keeper(node, time);
  note(node + " sleeps");
  find(node)->pause(time);
}

void Losses::lose(const std::string& node) {
  note(node + " is lost for ever");
  end_process(node);
  std::erase(names_, node);
  const Micros until_removed = static_cast<Micros>(random_.below(random_.percent(20) ? 300_ms : 6_s));
  scheduler.after(until_removed, [this, node] { remove(node); });
}

/// The operator tries until no member counts on the node any more.
void Losses::remove(const std::string& node) {
  bool removed = true;
  for (const auto& [name, process] : processes_) {
    const node::ClusterStatus status = process->control().status();
    removed = removed && std::ranges::count(status.running_nodes, node) == 0;
    if (std::ranges::count(status.stopped_nodes, node) == 0 || !std::exchange(removed, false) ||
        process->paused())
      continue;
    process->with_control([&](node::Control& control, Now now) {
      control.force_leave(node::OperationId(++last_operation_), node, now);
    });
  }
  if (!removed) scheduler.after(1_s, [this, node] { remove(node); });
}

void Losses::return_with(const std::string& node, const Disk::Rows& rows) {
  note(node + " crashes, and comes back with " + std::to_string(rows.size()) + " rows");
  end_process(node);
  disk(node).restore(rows);
  const Micros away = static_cast<Micros>(random_.below(random_.percent(50) ? 100_ms : 1500_ms));
  calm_at_ = scheduler.now_us() + away + 1_s;
  scheduler.after(away, [this, node] { start(node); });
}

void Losses::cut_from_keeper(const std::string& node, Micros time) {
  const auto next = std::upper_bound(names_.begin(), names_.end(), node);
  const std::string keeper = next == names_.end() ? names_.front() : *next;
  note("cut " + node + " from " + keeper);
  network_.cut(node, keeper);
  scheduler.after(time, [this, node, keeper] { network_.mend(node, keeper); });
}

}  // namespace meshmq::sim
