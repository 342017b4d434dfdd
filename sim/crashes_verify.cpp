// `cluster verify` while nodes crash, and on a copy that was spoilt.

#include <fmt/format.h>

#include <algorithm>

#include "sim/crashes.hpp"

namespace meshmq::sim {

namespace {

std::size_t unequal_copies(const cluster::VerifyReport& report) {
  const auto is_of_copy = [](const std::string& line) { return line.starts_with("replica of"); };
  return static_cast<std::size_t>(std::ranges::count_if(report.differences, is_of_copy));
}

}  // namespace

void Crashes::begin_verify(Process& process) {
  process.with_control(
      [&](node::Control& control, Now now) { control.verify(node::OperationId(++last_operation_), now); });
}

void Crashes::keep_verifying() {
  for (const auto& [node, process] : processes_) {
    if (process->verified() && unequal_copies(*process->verified()) != 0)
      violated(node + " finds " + process->verified()->differences.back());
  }
  if (over_) return;
  scheduler.after(static_cast<Micros>(random_.below(400_ms)), [this] { keep_verifying(); });
  if (const auto process = find(any_node()); process != nullptr && !process->paused()) begin_verify(*process);
}

/// One row is changed, lost or added.
void Crashes::spoil_copy() {
  std::vector<std::pair<std::string, Disk::Rows::key_type>> copied;
  for (const std::string& node : names_) {
    for (const auto& [place, value] : disk(node).rows()) {
      if (place.first == node::StoreArea::replicas) copied.emplace_back(node, place);
    }
  }
  const auto& [node, place] = copied[random_.below(copied.size())];
  Disk::Rows rows = disk(node).rows();
  const std::uint64_t way = random_.below(3);
  if (way == 0) rows[place] += '!';
  if (way == 1) rows.erase(place);
  if (way == 2) rows[{place.first, place.second + '!'}] = "!";
  disk(node).restore(rows);
}

void Crashes::expect_unequal_copies(std::size_t count) {
  const auto process = find(any_node());
  begin_verify(*process);
  scheduler.run_until(scheduler.now_us() + 15_s);
  const cluster::VerifyReport report = process->verified().value_or(cluster::VerifyReport());
  const std::size_t copies = names_.size() * std::min(copies_, names_.size() - 1);
  if (unequal_copies(report) == count && report.copies == copies) return;
  violated(fmt::format("verify finds {} of {} copies unequal, not {} of {}", unequal_copies(report),
                       report.copies, count, copies));
}

void Crashes::check_that_verify_mends() {
  // Earlier verifications end, and windows and ids of messages have had their last change.
  scheduler.run_until(scheduler.now_us() + 45_s);
  expect_unequal_copies(0);
  if (copies_ == 0 || names_.size() == 1) return;
  spoil_copy();
  expect_unequal_copies(1);
  come_to_rest();
}

}  // namespace meshmq::sim
