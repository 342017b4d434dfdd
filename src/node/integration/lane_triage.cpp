#include "node/integration/lane_triage.hpp"

#include <algorithm>
#include <tuple>
#include <unordered_set>

namespace meshmq::node {

namespace {

constexpr Duration faulty_action_memory = std::chrono::minutes(1);
constexpr Duration overtake_interval_max = std::chrono::seconds(30);

bool has_fallbacks(const mqtt::Message& message) {
  rule::Record record;
  return record.decode(message) && !record.columns.empty();
}

}  // namespace

void LaneTriage::add(std::vector<mqtt::MessagePtr> records) {
  for (mqtt::MessagePtr& record : records) entries_.push_back({std::move(record)});
}

void LaneTriage::start_over() {
  for (Entry& entry : entries_) entry.failure.reset();
  step_ = Step::in_order;
  evidence_.streak = 0;
  evidence_.rejecting_since.reset();
  evidence_.faulty_actions.clear();
  retry_now();
}

bool LaneTriage::is_failing() const {
  return interrupted_ || std::ranges::any_of(entries_, [](const Entry& entry) {
           return entry.is_suspect() && !entry.failure->others_succeed_since;
         });
}

bool LaneTriage::wants_more() const {
  if (std::ranges::all_of(entries_, &Entry::is_parked)) return true;
  if (entries_.size() >= records_max || std::ranges::none_of(entries_, &Entry::is_suspect)) return false;
  // One huge record must not hide those behind it.
  std::size_t bytes = 0;
  for (std::size_t i = 1; i < entries_.size(); ++i) bytes += entries_[i].record->footprint();
  return bytes < bytes_max;
}

// ---------------------------------------------------------------- what to write

std::optional<SinkWrite> LaneTriage::next(TimePoint now) {
  if (is_writing()) return std::nullopt;
  review(now);
  if (now >= resume_at_) choose(now);
  if (!is_writing()) return std::nullopt;
  began_ = ++evidence_.clock;
  success_before_ = evidence_.success;
  healthy_before_ = evidence_.streak == 0;
  SinkWrite write;
  write.records.reserve(writing_.size());
  for (const std::size_t index : writing_) write.records.push_back(entries_[index].record);
  if (evidence_.faulty_actions.empty() || step_ == Step::retry) return write;
  for (const mqtt::MessagePtr& record : write.records)
    write.skippable.push_back(evidence_.faulty_actions.contains(rule::action_key(*record)));
  return write;
}

/// Applies what all lanes have learned to the earlier failures.
void LaneTriage::review(TimePoint now) {
  std::erase_if(evidence_.faulty_actions, [&](const auto& action) { return action.second <= now; });
  for (Entry& entry : entries_) {
    if (!entry.failure) continue;
    Failure& failure = *entry.failure;
    if (!failure.others_succeed_since && evidence_.success_began > failure.first)
      failure.others_succeed_since = now;
    if (failure.first <= evidence_.general_failure || evidence_.dead_letters_full) failure.parked = false;
    if (failure.parked && (failure.others_succeed_since || now >= failure.since + rejection_wait))
      set_aside(entry, now);
  }
  std::erase_if(entries_, [](const Entry& entry) { return !entry.record; });
}

void LaneTriage::choose(TimePoint now) {
  const auto oldest =
      static_cast<std::size_t>(std::ranges::find_if(entries_, &Entry::is_suspect) - entries_.begin());
  if (oldest == entries_.size()) {
    step_ = Step::in_order;
    probe_skips_[0] = probe_skips_[1] = 0;
  }
  if (step_ == Step::in_order) return choose_batch([](const Entry& entry) { return !entry.is_parked(); });
  if (step_ == Step::probe) choose_probe(oldest, now);
  if (is_writing()) return;
  if (now >= retry_at_) {
    step_ = Step::retry;
    writing_.push_back(oldest);
  } else if (step_ != Step::retry) {
    step_ = Step::bypass;
    choose_bypass();
  }
}

void LaneTriage::choose_batch(const std::function<bool(const Entry&)>& fits) {
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < entries_.size(); ++i) {
    if (!fits(entries_[i])) continue;
    writing_.push_back(i);
    bytes += entries_[i].record->footprint();
    if (writing_.size() >= evidence_.options.batch_size || bytes >= batch_bytes_max) return;
  }
}

void LaneTriage::choose_bypass() {
  std::unordered_set<std::uint64_t> blocked;
  choose_batch([&](const Entry& entry) {
    if (entry.is_suspect()) blocked.insert(rule::order_of(*entry.record));
    return !entry.failure && !blocked.contains(rule::order_of(*entry.record));
  });
}

/// Actions take turns, and records that have not been tried come first. Failing records often come in runs,
/// so each probe skips further ahead.
void LaneTriage::choose_probe(std::size_t oldest, TimePoint now) {
  std::map<std::uint64_t, std::uint64_t> action_tried;
  for (std::size_t i = oldest; i < entries_.size(); ++i) {
    if (!entries_[i].failure) continue;
    std::uint64_t& tried = action_tried[rule::action_key(*entries_[i].record)];
    tried = std::max(tried, i == oldest ? entries_[i].failure->first : entries_[i].failure->last);
  }
  const bool overtakes = may_overtake(entries_[oldest], now);
  std::unordered_set<std::uint64_t> clients;
  std::tuple<std::uint64_t, std::uint64_t, bool> best;
  std::vector<std::size_t> candidates;
  for (std::size_t i = 0; i < entries_.size(); ++i) {
    const Entry& entry = entries_[i];
    if (entry.is_parked()) continue;
    const bool is_behind = !clients.insert(rule::order_of(*entry.record)).second;
    if (i == oldest || (is_behind && !overtakes)) continue;
    const std::tuple rank(action_tried[rule::action_key(*entry.record)],
                          entry.failure ? entry.failure->last : 0, is_behind);
    if (!candidates.empty() && rank > best) continue;
    if (std::exchange(best, rank) != rank) candidates.clear();
    candidates.push_back(i);
  }
  if (candidates.empty()) return;
  std::size_t& skip = probe_skips_[std::get<bool>(best) ? 1 : 0];
  writing_.push_back(candidates[std::min(skip, candidates.size() - 1)]);
  skip = std::min(skip * 4 + 1, records_max);
  const auto age = std::chrono::duration_cast<Duration>(now - entries_[oldest].failure->since);
  if (std::get<bool>(best)) overtake_at_ = now + std::min(age / 4, overtake_interval_max);
}

/// A probe directly follows a failed retry, so it breaks a client's order only if the destination recovers
/// between the two. That would be likely with one that hangs.
bool LaneTriage::may_overtake(const Entry& oldest, TimePoint now) const {
  const Failure& failure = *oldest.failure;
  if (failure.outcome == rule::Outcome::unanswered || now < overtake_at_) return false;
  return counts_as_rejected(oldest) || now >= failure.others_succeed_since.value_or(failure.since) + patience;
}

// ---------------------------------------------------------------- what a result means

void LaneTriage::settle(rule::BatchResult result, TimePoint now) {
  result.outcomes.resize(writing_.size(), rule::Outcome::retry);
  std::ranges::sort(result.rejections, {}, &rule::BatchResult::Rejection::index);
  auto why = result.rejections.begin();
  for (std::size_t i = 0; i < writing_.size(); ++i) {
    Entry& entry = entries_[writing_[i]];
    const rule::Outcome outcome = result.outcomes[i];
    while (why != result.rejections.end() && why->index < i) ++why;
    const bool is_explained = why != result.rejections.end() && why->index == i;
    if (outcome == rule::Outcome::written) {
      note_success(entry);
    } else if ((outcome != rule::Outcome::rejected || evidence_.dead_letters_full) &&
               entry.record->qos() == mqtt::QoS::at_most_once) {
      settled_.dropped.push_back(std::exchange(entry, {}).record);
    } else if (outcome != rule::Outcome::retry) {
      note_failure(entry, outcome, is_explained ? std::move(*why) : rule::BatchResult::Rejection{}, now);
    }
  }
  plan(now);
  writing_.clear();
  review(now);
}

void LaneTriage::note_success(Entry& entry) {
  evidence_.success = ++evidence_.clock;
  evidence_.success_began = std::max(evidence_.success_began, began_);
  evidence_.streak = 0;
  evidence_.rejecting_since.reset();
  settled_.written.push_back(std::exchange(entry, {}).record);
}

void LaneTriage::note_failure(Entry& entry, rule::Outcome outcome, rule::BatchResult::Rejection why,
                              TimePoint now) {
  const std::uint64_t stamp = ++evidence_.clock;
  const bool is_first = !entry.failure;
  if (is_first) entry.failure = std::make_unique<Failure>(Failure{.first = stamp, .since = now});
  Failure& failure = *entry.failure;
  failure.outcome = outcome;
  failure.why = std::move(why);
  failure.parked = is_first && counts_as_rejected(entry) && !evidence_.dead_letters_full;
  if (is_first && ++evidence_.streak > SinkEvidence::streak_max) evidence_.general_failure = stamp;
  if (evidence_.streak > SinkEvidence::streak_max && outcome == rule::Outcome::rejected &&
      !evidence_.rejecting_since)
    evidence_.rejecting_since = now;
  const bool has_room = !evidence_.dead_letters_full || has_fallbacks(*entry.record);
  if (has_room && (is_proven_bad(entry, now) || has_waited_enough(entry, now))) return set_aside(entry, now);
  failure.last = stamp;
}

/// It has failed before and after another record was written, and nothing points to an outage since.
bool LaneTriage::is_proven_bad(const Entry& entry, TimePoint now) const {
  const Failure& failure = *entry.failure;
  if (!failure.others_succeed_since || (!healthy_before_ && success_before_ < failure.last)) return false;
  return counts_as_rejected(entry) || now >= *failure.others_succeed_since + patience;
}

/// Without this, more bad records in a row than it can look beyond would block the lane for ever.
bool LaneTriage::has_waited_enough(const Entry& entry, TimePoint now) const {
  const Duration limit = evidence_.options.reject_after;
  if (entry.failure->outcome == rule::Outcome::rejected) {
    return limit == Duration(0) || entry.record->qos() == mqtt::QoS::at_most_once ||
           has_fallbacks(*entry.record) ||
           (evidence_.rejecting_since && now >= *evidence_.rejecting_since + limit);
  }
  if (entry.failure->outcome != rule::Outcome::failed) return false;
  return (counts_as_rejected(entry) || now >= entry.failure->since + std::max(limit, patience)) &&
         evidence_.is_orphan(*entry.record);
}

bool LaneTriage::counts_as_rejected(const Entry& entry) const {
  return entry.failure->outcome == rule::Outcome::rejected ||
         (entry.failure->outcome == rule::Outcome::failed &&
          evidence_.faulty_actions.contains(rule::action_key(*entry.record)));
}

void LaneTriage::set_aside(Entry& entry, TimePoint now) {
  auto [record, failure] = std::exchange(entry, {});
  if (failure->outcome == rule::Outcome::failed && (!failure->parked || failure->others_succeed_since))
    evidence_.faulty_actions[rule::action_key(*record)] = now + faulty_action_memory;
  settled_.set_aside.push_back(
      {std::move(record), std::move(failure->why.error), std::move(failure->why.record)});
}

/// Chooses the next step from what the write has left.
void LaneTriage::plan(TimePoint now) {
  std::size_t left = 0;
  bool refused = false;
  for (const std::size_t index : writing_) {
    Failure* const failure = entries_[index].failure.get();
    const bool has_failed = failure != nullptr && failure->last > began_;
    if (has_failed && !failure->others_succeed_since && evidence_.success > failure->last)
      failure->others_succeed_since = now;
    if (!entries_[index].record ||
        (has_failed && failure->parked && failure->first > evidence_.general_failure))
      continue;
    ++left;
    refused = refused || has_failed;
  }
  settled_.retried += left;
  const bool progress = left < writing_.size();
  const bool is_front = step_ == Step::in_order || step_ == Step::retry;
  interrupted_ = left != 0 && !refused;
  if (is_front && progress) backoff_ = Duration(0);
  if (interrupted_ || (is_front && refused)) {
    backoff_ = std::clamp(backoff_ * 2, backoff_min, backoff_max);
    (interrupted_ ? resume_at_ : retry_at_) = now + backoff_;
  }
  if (!is_front) {
    step_ = progress ? Step::bypass : Step::retry;
  } else if (left == 0) {
    step_ = Step::in_order;
  } else if (refused) {
    const bool lacks_comparison = evidence_.success < std::exchange(last_retry_, evidence_.clock);
    step_ = step_ == Step::retry && lacks_comparison ? Step::probe : Step::bypass;
  }
}

}  // namespace meshmq::node
