#include "node/integration/sink_evidence.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::node {

namespace {

constexpr Duration faulty_action_memory = std::chrono::minutes(1);
constexpr Duration success_memory = std::chrono::seconds(30);
/// The other keys have caught up when none of their records has been written for this long.
constexpr Duration catch_up_gap{500};

}  // namespace

void SinkEvidence::note_success(const LaneEntry& entry, const LaneWrite& write, TimePoint now) {
  success = ++clock;
  healthy_until = now + success_memory;
  if (auto& actions = action_success; !actions.empty()) {
    if (const auto own = actions.find(rule::action_key(*entry.record)); own != actions.end())
      own->second = success;
  }
  success_began = std::max(success_began, write.began);
  if (now < retries_wait_until)
    retries_wait_until = std::clamp(now + catch_up_gap, retries_wait_until, retries_wait_limit);
  streak = 0;
  key_pauses = 0;
  rejecting_since.reset();
  if (entry.failure) {
    const auto faulty = faulty_actions.find(rule::action_key(*entry.record));
    if (faulty != faulty_actions.end()) faulty->second.strikes = 0;
  }
}

void SinkEvidence::note_failure(LaneEntry& entry, rule::Outcome outcome, rule::BatchResult::Rejection why,
                                TimePoint now) {
  const std::uint64_t stamp = ++clock;
  const bool is_first = !entry.failure;
  if (is_first)
    entry.failure = std::make_unique<LaneEntry::Failure>(LaneEntry::Failure{.first = stamp, .since = now});
  LaneEntry::Failure& failure = *entry.failure;
  if (outcome != rule::Outcome::rejected) action_success.try_emplace(rule::action_key(*entry.record), 0);
  failure.outcome = outcome;
  failure.why = std::move(why);
  if (is_first && ++streak > streak_max) general_failure = stamp;
  if (streak > streak_max && outcome == rule::Outcome::rejected && !rejecting_since) rejecting_since = now;
  failure.last = stamp;
}

void SinkEvidence::note_fault(const LaneEntry& entry, TimePoint now) {
  if (entry.failure->outcome != rule::Outcome::failed) return;
  FaultyAction& action = faulty_actions[rule::action_key(*entry.record)];
  action = {now + faulty_action_memory, rule::order_of(*entry.record), action.strikes + 1};
}

void SinkEvidence::note_pause(const LaneWrite& write, bool delays_keys, Duration time, TimePoint now) {
  if (!write.of_retries) ++key_pauses;
  if (delays_keys && key_pauses <= key_pauses_max) return;
  key_pauses = 0;
  paused_until = std::max(paused_until, now + time);
  honors_pause = true;
  if (!write.of_retries) return;
  // A record that is always refused would otherwise begin the next pause as soon as this one ends.
  retries_wait_until = paused_until + catch_up_gap;
  retries_wait_limit = retries_wait_until + 4 * time;
}

bool SinkEvidence::has_known_fault(const mqtt::Message& record) const {
  const auto action = faulty_actions.find(rule::action_key(record));
  return action != faulty_actions.end() && (action->second.strikes >= FaultyAction::strikes_max ||
                                            action->second.key == rule::order_of(record));
}

}  // namespace meshmq::node
