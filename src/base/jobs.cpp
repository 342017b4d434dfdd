#include "base/jobs.hpp"

#include <algorithm>
#include <utility>

namespace meshmq {

void Jobs::start(std::string_view kind, Step step) {
  auto it = std::ranges::find(kinds_, kind, &Kind::name);
  if (it == kinds_.end()) it = kinds_.insert(it, Kind{kind});
  it->jobs.push_back(std::move(step));
  if (on_start) on_start();
}

std::size_t Jobs::waiting(std::string_view kind) const {
  const auto it = std::ranges::find(kinds_, kind, &Kind::name);
  return it == kinds_.end() ? 0 : it->jobs.size();
}

void Jobs::run(std::string_view kind, Step step, Now now) {
  Budget budget(slice_units);
  if (waiting(kind) != 0 || !step(budget, now)) start(kind, std::move(step));
}

void Jobs::run_slice(Now now) {
  if (idle()) return;
  std::deque<Step>& jobs = kinds_.front().jobs;
  for (Budget budget(slice_units); !jobs.empty() && !budget.exhausted(); budget.spend(Budget::heavy_row)) {
    Step step = std::move(jobs.front());
    jobs.pop_front();
    if (!step(budget, now)) jobs.push_back(std::move(step));
  }
  if (jobs.empty()) return kinds_.pop_front();
  kinds_.splice(kinds_.end(), kinds_, kinds_.begin());
}

}  // namespace meshmq
