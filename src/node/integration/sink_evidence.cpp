#include "node/integration/sink_evidence.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace meshmq::node {

namespace {

/// More failures in a row than this are taken for a fault of the destination.
constexpr std::size_t outage_streak = 10;
/// If more writes in a row than this are asked to pause, the limit is not one of single keys.
constexpr unsigned key_pauses_max = 2;
constexpr Duration faulty_action_memory = std::chrono::minutes(1);
constexpr Duration success_memory = std::chrono::seconds(30);
/// The other keys have caught up when none of their records has been written for this long.
constexpr Duration catch_up_gap{500};

}  // namespace

void SinkEvidence::note_write(LaneWrite& write, TimePoint now) {
  write.began = next_stamp();
  write.success_before = success_;
  write.healthy_before = streak_ == 0;
  write.began_at = now;
}

void SinkEvidence::note_success(const LaneEntry& entry, const LaneWrite& write, TimePoint now) {
  success_ = next_stamp();
  healthy_until_ = now + success_memory;
  if (!action_success_.empty()) {
    const auto own = action_success_.find(rule::action_key(*entry.record));
    if (own != action_success_.end()) own->second = success_;
  }
  success_began_ = std::max(success_began_, write.began);
  if (now < retries_wait_until_)
    retries_wait_until_ = std::clamp(now + catch_up_gap, retries_wait_until_, retries_wait_limit_);
  streak_ = 0;
  key_pauses_ = 0;
  rejecting_since_.reset();
  if (entry.failure) {
    const auto faulty = faulty_actions_.find(rule::action_key(*entry.record));
    if (faulty != faulty_actions_.end()) faulty->second.strikes = 0;
  }
}

void SinkEvidence::note_failure(LaneEntry& entry, rule::Outcome outcome, rule::BatchResult::Rejection why,
                                TimePoint now) {
  const SinkStamp stamp = next_stamp();
  const bool is_first = !entry.failure;
  if (is_first)
    entry.failure = std::make_unique<LaneEntry::Failure>(LaneEntry::Failure{.first = stamp, .since = now});
  LaneEntry::Failure& failure = *entry.failure;
  if (outcome != rule::Outcome::rejected) action_success_.try_emplace(rule::action_key(*entry.record));
  failure.outcome = outcome;
  failure.why = std::move(why);
  if (is_first && ++streak_ > outage_streak) outage_ = stamp;
  if (streak_ > outage_streak && outcome == rule::Outcome::rejected && !rejecting_since_)
    rejecting_since_ = now;
  failure.last = stamp;
}

void SinkEvidence::note_fault(const LaneEntry& entry, TimePoint now) {
  MESHMQ_ASSERT(entry.failure != nullptr, "only a record that has failed can be at fault");
  if (entry.failure->outcome != rule::Outcome::failed) return;
  FaultyAction& action = faulty_actions_[rule::action_key(*entry.record)];
  action = {now + faulty_action_memory, rule::order_of(*entry.record), action.strikes + 1};
}

void SinkEvidence::expire_faults(TimePoint now) {
  std::erase_if(faulty_actions_, [now](const auto& action) { return action.second.until <= now; });
}

void SinkEvidence::start_over() {
  streak_ = 0;
  key_pauses_ = 0;
  rejecting_since_.reset();
  faulty_actions_.clear();
  action_success_.clear();
}

void SinkEvidence::note_pause(bool of_retries, bool delays_keys, Duration time, TimePoint now) {
  if (!of_retries) ++key_pauses_;
  if (delays_keys && key_pauses_ <= key_pauses_max) return;
  key_pauses_ = 0;
  pause_until(now + time);
  has_requested_pause_ = true;
  if (!of_retries) return;
  // A record that is always refused would otherwise begin the next pause as soon as this one ends.
  retries_wait_until_ = paused_until_ + catch_up_gap;
  retries_wait_limit_ = retries_wait_until_ + 4 * time;
}

bool SinkEvidence::has_action_success_after(const mqtt::Message& record, SinkStamp event) const {
  const auto action = action_success_.find(rule::action_key(record));
  return action != action_success_.end() && action->second > event;
}

bool SinkEvidence::has_faulty_action(const mqtt::Message& record) const {
  return faulty_actions_.contains(rule::action_key(record));
}

bool SinkEvidence::has_known_fault(const mqtt::Message& record) const {
  const auto action = faulty_actions_.find(rule::action_key(record));
  return action != faulty_actions_.end() && (action->second.strikes >= FaultyAction::strikes_max ||
                                             action->second.key == rule::order_of(record));
}

}  // namespace meshmq::node
