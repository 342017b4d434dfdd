#include "node/integration/write_planner.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

namespace meshmq::node {

namespace {

constexpr Duration overtake_interval_max = std::chrono::seconds(30);
constexpr std::size_t probe_skip_max = 5000;

}  // namespace

void WritePlanner::start_over() {
  step_ = Step::in_order;
  division_ = division_of_retries_ = {};
}

WritePlanner::Indexes WritePlanner::choose(TimePoint now) {
  const auto oldest =
      static_cast<std::size_t>(std::ranges::find_if(entries_, &LaneEntry::is_suspect) - entries_.begin());
  if (std::ranges::any_of(entries_, &LaneEntry::is_kept)) return choose_with_kept_batches(oldest, now);
  has_repeated_ = false;
  if (oldest == entries_.size()) {
    step_ = Step::in_order;
    probe_skips_[0] = probe_skips_[1] = 0;
  }
  if (step_ == Step::in_order)
    return choose_batch(division_, [](const LaneEntry& entry) { return !entry.is_doomed(); });
  if (step_ == Step::probe) {
    if (Indexes probe = choose_probe(oldest, now); !probe.empty()) return probe;
  }
  if (now < retry_at_) return step_ == Step::retry ? Indexes() : choose_bypass({});
  step_ = Step::retry;
  return {oldest};
}

/// The kept batch that has waited longest takes turns with the keys that are in no such batch.
WritePlanner::Indexes WritePlanner::choose_with_kept_batches(std::size_t oldest, TimePoint now) {
  Keys kept;
  SinkStamp batch(UINT64_MAX);
  for (const LaneEntry& entry : entries_) {
    if (!entry.is_kept()) continue;
    kept.insert(rule::order_of(*entry.record));
    batch = std::min(batch, entry.kept_batch);
  }
  if (!std::exchange(has_repeated_, false) && now >= repeat_at_) return choose_repetition(batch);
  if (oldest < entries_.size() && now >= retry_at_ &&
      !kept.contains(rule::order_of(*entries_[oldest].record))) {
    step_ = Step::retry;
    return {oldest};
  }
  Indexes others = choose_bypass(std::move(kept));
  if (others.empty() && now >= repeat_at_) return choose_repetition(batch);
  return others;
}

WritePlanner::Indexes WritePlanner::choose_repetition(SinkStamp batch) {
  step_ = Step::in_order;
  has_repeated_ = true;
  Indexes chosen;
  for (std::size_t i = 0; i < entries_.size(); ++i) {
    if (entries_[i].kept_batch == batch) chosen.push_back(i);
  }
  return chosen;
}

WritePlanner::Indexes WritePlanner::choose_retries() const {
  return choose_batch(division_of_retries_, [](const LaneEntry& entry) { return entry.was_parked; });
}

WritePlanner::Indexes WritePlanner::choose_batch(const BatchDivision& division,
                                                 const std::function<bool(const LaneEntry&)>& fits) const {
  const std::size_t limit = std::min<std::size_t>(policy_.options.batch_size, division.limit());
  Indexes chosen;
  chosen.reserve(std::min(limit, entries_.size()));
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < entries_.size(); ++i) {
    if (!fits(entries_[i])) continue;
    chosen.push_back(i);
    bytes += entries_[i].record->footprint();
    if (chosen.size() >= limit || bytes >= batch_bytes_max) break;
  }
  return chosen;
}

WritePlanner::Indexes WritePlanner::choose_bypass(Keys blocked) {
  step_ = Step::bypass;
  return choose_batch(division_, [&](const LaneEntry& entry) {
    if (entry.is_suspect()) blocked.insert(rule::order_of(*entry.record));
    return !entry.failure && !blocked.contains(rule::order_of(*entry.record));
  });
}

/// Actions take turns, and records that have not been tried come first. Failing records often come in runs,
/// so each probe skips further ahead.
WritePlanner::Indexes WritePlanner::choose_probe(std::size_t oldest, TimePoint now) {
  std::map<std::uint64_t, SinkStamp> action_tried;
  for (std::size_t i = oldest; i < entries_.size(); ++i) {
    if (!entries_[i].failure) continue;
    SinkStamp& tried = action_tried[rule::action_key(*entries_[i].record)];
    tried = std::max(tried, i == oldest ? entries_[i].failure->first : entries_[i].failure->last);
  }
  const bool overtakes = now >= overtake_at_ && assessor_.may_overtake(entries_[oldest], now);
  std::unordered_set<std::uint64_t> clients;
  std::tuple<SinkStamp, SinkStamp, bool> best;
  std::vector<std::size_t> candidates;
  for (std::size_t i = 0; i < entries_.size(); ++i) {
    const LaneEntry& entry = entries_[i];
    if (entry.is_doomed()) continue;
    const bool is_behind = !clients.insert(rule::order_of(*entry.record)).second;
    if (i == oldest || (is_behind && !overtakes)) continue;
    const std::tuple rank(action_tried[rule::action_key(*entry.record)],
                          entry.failure ? entry.failure->last : SinkStamp(), is_behind);
    if (!candidates.empty() && rank > best) continue;
    if (std::exchange(best, rank) != rank) candidates.clear();
    candidates.push_back(i);
  }
  if (candidates.empty()) return {};
  std::size_t& skip = probe_skips_[std::get<bool>(best) ? 1 : 0];
  const std::size_t chosen = candidates[std::min(skip, candidates.size() - 1)];
  skip = std::min(skip * 4 + 1, probe_skip_max);
  const auto age = std::chrono::duration_cast<Duration>(now - entries_[oldest].failure->since);
  if (std::get<bool>(best)) overtake_at_ = now + std::min(age / 4, overtake_interval_max);
  return {chosen};
}

void WritePlanner::divide(rule::BatchResult& result, const LaneWrite& write) {
  const Indexes& written = write.indexes;
  BatchDivision& division = write.of_retries ? division_of_retries_ : division_;
  if (std::ranges::find(result.outcomes, rule::Outcome::written) != result.outcomes.end())
    return result.accepted_size == 0 ? division.accepted(written.size())
                                     : division.accepted_in_pieces(result.accepted_size);
  if (!result.refusal || !result.rejections.empty()) return;
  const bool is_overload = std::ranges::count(result.outcomes, rule::Outcome::overloaded) != 0;
  const LaneEntry& first = entries_[written[0]];
  const bool fails_again = written.size() == 1 && (first.failure || first.attempts.deliveries != 0);
  if (!division.refused(written.size(), is_overload) && !fails_again) return;
  if (!is_overload) result.outcomes[0] = rule::Outcome::unanswered;
  result.rejections.push_back(*result.refusal);
}

void WritePlanner::back_off(TimePoint& until, TimePoint now) {
  backoff_ = std::clamp(backoff_ * 2, backoff_min, backoff_max);
  until = now + backoff_;
}

void WritePlanner::note(const Summary& summary, TimePoint now) {
  const bool is_front = summary.was_detached || step_ == Step::in_order || step_ == Step::retry;
  if (is_front && summary.progress) backoff_ = Duration(0);
  if (summary.is_interrupted() || (summary.has_parked && !summary.progress)) {
    back_off(summary.is_kept_again ? repeat_at_ : resume_at_, now);
  } else if (is_front && summary.refused) {
    back_off(retry_at_, now);
  }
  if (!is_front) {
    step_ = summary.progress ? Step::bypass : Step::retry;
  } else if (summary.left == 0) {
    step_ = Step::in_order;
  } else if (summary.refused) {
    const bool lacks_comparison =
        !evidence_.has_success_at_or_after(std::exchange(last_retry_, evidence_.latest()));
    step_ = step_ == Step::retry && lacks_comparison ? Step::probe : Step::bypass;
  }
  // Other keys may have begun to fail during a detached write.
  if (summary.was_detached) step_ = Step::bypass;
}

}  // namespace meshmq::node
