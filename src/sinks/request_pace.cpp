#include "sinks/request_pace.hpp"

#include <algorithm>

namespace meshmq::sinks {

void RequestPace::sent(Time now) {
  sent_at_ = now;
  next_at_ = now + gap_;
}

void RequestPace::count_up_to(Time now) {
  constexpr std::chrono::seconds period{1};
  if (now < counted_from_ + period) return;
  earlier_successes_ = now < counted_from_ + 2 * period ? successes_ : 0;
  successes_ = 0;
  counted_from_ = now;
}

void RequestPace::accepted(Time now) {
  count_up_to(now);
  ++successes_;
  if (!is_active()) return;
  streak_ = std::min(streak_ + 1, 16);
  // A long wait, as for the next period of a quota, must not hold the rate far below the one just achieved.
  const Gap achieved = Gap(std::chrono::seconds(3)) / (successes_ + earlier_successes_);
  gap_ = std::min(gap_ - gap_ * streak_ / 32, achieved);
  if (gap_ < gap_min / 4) gap_ = {};
  next_at_ = std::min(next_at_, sent_at_ + gap_);
}

bool RequestPace::refused(const Refusal& refusal, Time now) {
  count_up_to(now);
  const auto latency = now - refusal.sent_at;
  if (now < suspended_until_ || latency > refusal_time_max / 2) return false;
  if (!is_active() && (refusal.was_parked || successes_ + earlier_successes_ == 0)) return false;
  const Gap step = std::max(refusal.repeats == 0 ? gap_ / 4 : gap_, gap_min);
  // A refused request uses up nothing of the limit.
  if (refusal.sent_at == sent_at_) next_at_ = sent_at_ + step;
  // A key that has failed before says little about the server.
  if (refusal.was_parked) return refusal.repeats == 0;
  streak_ = 0;
  if (refusal.sent_at >= widened_at_) {
    gap_ += step;
    widened_at_ = now;
  }
  if (gap_ <= gap_max && refusal.repeats < repeats_max && latency * refusal.repeats < refusal_time_max)
    return true;
  gap_ = {};
  next_at_ = now;
  suspended_until_ = now + suspension;
  return false;
}

}  // namespace meshmq::sinks
