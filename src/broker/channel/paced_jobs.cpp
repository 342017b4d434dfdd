#include "broker/channel/paced_jobs.hpp"

#include <algorithm>

namespace meshmq::broker {

void PacedJobs::run(std::string name, Jobs::Step step, Now now) {
  if (Budget budget(slice_units()); !step(budget, now)) start(std::move(name), std::move(step));
}

/// A step may start and finish other jobs.
void PacedJobs::advance(const std::deque<Job>::iterator& at, Budget& budget, Now now) {
  Job job = std::move(*at);
  jobs_.erase(at);
  if (!job.step(budget, now)) jobs_.push_back(std::move(job));
  if (!jobs_.empty()) return;
  busy_since_.reset();
  hurried_ = false;
}

void PacedJobs::finish(std::string_view name, Now now) {
  const auto find = [&] { return std::ranges::find(jobs_, name, &Job::name); };
  for (Budget unlimited(SIZE_MAX); find() != jobs_.end();) advance(find(), unlimited, now);
}

void PacedJobs::finish_all(Now now) {
  for (Budget unlimited(SIZE_MAX); !jobs_.empty();) advance(jobs_.begin(), unlimited, now);
}

bool PacedJobs::may_go_on() const {
  constexpr std::size_t unanswered_max = 2;
  constexpr std::size_t unbatched_rows_max = 4000;
  return hurried_ || (unanswered_.size() < unanswered_max && journal_.unbatched_rows() < unbatched_rows_max);
}

void PacedJobs::run_slice(Now now) {
  for (Budget budget(slice_units()); !jobs_.empty() && !budget.exhausted(); budget.spend(1))
    advance(jobs_.begin(), budget, now);
  if (!jobs_.empty() && !hurried_) unanswered_.insert(round_trip_());
}

bool PacedJobs::tick(Now now) {
  if (jobs_.empty() || hurried_) return false;
  if (!busy_since_) busy_since_ = now.mono;
  hurried_ = now.mono - *busy_since_ >= patience;
  return hurried_;
}

}  // namespace meshmq::broker
