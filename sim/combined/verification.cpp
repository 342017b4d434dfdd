// `cluster verify` while nodes crash, and on a damaged replica.

#include <fmt/format.h>

#include <algorithm>

#include "sim/combined/combined.hpp"

namespace meshmq::sim {

namespace {

std::size_t unequal_replicas(const cluster::VerifyReport& report) {
  const auto is_of_replica = [](const std::string& line) { return line.starts_with("replica of"); };
  return static_cast<std::size_t>(std::ranges::count_if(report.differences, is_of_replica));
}

}  // namespace

/// A verification that is still running when a partition begins is right to find a difference. So is one
/// after a crash: the last rows of that node reach some peers only with the periodic comparison. Rows also
/// expire by each node's own clock.
void Combined::log(const std::string& node, LogLevel level, std::string_view text) {
  const bool expected = (!verifiable_ || last_crash_ != 0 || plan_.clocks) &&
                        text.find("found that shared tables differ") != std::string_view::npos;
  const bool fences = text.starts_with("A disk write has hung") && disk(node).hangs();
  const bool only_load = !history_.any(~(Outage::stop | Outage::slowness), {});
  if (only_load && text.ends_with("has not renewed its lease")) level = LogLevel::error;
  Scenario::log(node, expected || fences ? LogLevel::warning : level, text);
}

void Combined::begin_verify(Process& process) {
  process.with_control(
      [&](node::Control& control, Now now) { control.verify(node::OperationId(++last_operation_), now); });
}

void Combined::keep_verifying() {
  for (const auto& [node, process] : processes_) {
    if (process->verified() && unequal_replicas(*process->verified()) != 0)
      violated(node + " finds " + process->verified()->differences.back());
  }
  if (over_ || !verifiable_) return;
  scheduler.after(up_to(400_ms), [this] { keep_verifying(); });
  if (const auto process = find(any_node()); process != nullptr && !process->paused()) begin_verify(*process);
}

/// One row is changed, lost or added.
void Combined::damage_replica() {
  std::vector<std::pair<std::string, Disk::Rows::key_type>> replicated;
  for (const std::string& node : names_) {
    for (const auto& [place, value] : disk(node).rows()) {
      if (place.first == node::StoreArea::replicas) replicated.emplace_back(node, place);
    }
  }
  const auto& [node, place] = replicated[random_.below(replicated.size())];
  Disk::Rows rows = disk(node).rows();
  const std::uint64_t way = random_.below(3);
  if (way == 0) rows[place] += '!';
  if (way == 1) rows.erase(place);
  if (way == 2) rows[{place.first, place.second + '!'}] = "!";
  disk(node).restore(rows);
}

void Combined::expect_unequal_replicas(std::size_t count) {
  const auto process = find(any_node());
  begin_verify(*process);
  scheduler.run_until(scheduler.now_us() + 15_s);
  const cluster::VerifyReport report = process->verified().value_or(cluster::VerifyReport());
  const std::size_t copies = names_.size() * std::min(plan_.config.session_copies, names_.size() - 1);
  if (unequal_replicas(report) == count && report.copies == copies) return;
  violated(fmt::format("verify finds {} of {} replicas unequal, not {} of {}", unequal_replicas(report),
                       report.copies, count, copies));
}

void Combined::check_that_verify_repairs() {
  // Earlier verifications end, and windows and ids of messages have had their last change.
  scheduler.run_until(scheduler.now_us() + 45_s);
  expect_unequal_replicas(0);
  if (plan_.config.session_copies == 0 || names_.size() == 1) return;
  damage_replica();
  expect_unequal_replicas(1);
  come_to_rest();
}

}  // namespace meshmq::sim
