#include "node/integration/lane_triage.hpp"

#include <algorithm>
#include <unordered_set>

namespace meshmq::node {

namespace {

bool may_block_key(rule::Outcome outcome) {
  return outcome == rule::Outcome::unavailable || outcome == rule::Outcome::overloaded;
}

/// The first failing entry with the key of `probe`, which may be that entry itself.
const LaneEntry& first_suspect_for(const LaneEntry& probe, const std::vector<LaneEntry>& entries) {
  const broker::OrderingKey key = rule::order_of(*probe.record);
  return *std::ranges::find_if(entries, [&](const LaneEntry& entry) {
    return &entry == &probe || (entry.is_suspect() && rule::order_of(*entry.record) == key);
  });
}

}  // namespace

void LaneTriage::add(broker::LentRecords lent, std::uint64_t parks_seen) {
  retries_.receive(lent, parks_seen, settled_.dropped);
  std::vector<broker::ParkRequest> requests;
  for (mqtt::MessagePtr& record : lent.records) {
    if (detached_.empty() || !detached_.hold(record, requests)) entries_.push_back({std::move(record)});
  }
  for (broker::ParkRequest& one : requests) request(std::move(one));
}

void LaneTriage::start_over() {
  for (Entry& entry : entries_) entry.failure.reset();
  interrupted_ = false;
  planner_.start_over();
  evidence_.streak = 0;
  evidence_.rejecting_since.reset();
  evidence_.faulty_actions.clear();
  evidence_.action_success.clear();
  blocking_.reset_times();
  retry_now();
  evidence_.key_pauses = 0;
  if (std::exchange(has_paused_keys_, false)) recall(blocking_.select({}));
}

bool LaneTriage::is_failing() const {
  return interrupted_ || first_parked_ > evidence_.success ||
         std::ranges::any_of(entries_, [](const Entry& entry) {
           return entry.is_suspect() && !entry.failure->others_succeed_since;
         });
}

bool LaneTriage::ask_for_more() {
  if (std::ranges::all_of(entries_, &Entry::is_doomed)) return true;
  const auto holds_up_key = [](const Entry& entry) { return entry.is_suspect() || entry.is_kept(); };
  if (std::ranges::none_of(entries_, holds_up_key)) return false;
  // One huge record must not hide the records behind it.
  std::size_t bytes = 0;
  for (std::size_t i = 1; i < entries_.size(); ++i) bytes += entries_[i].record->footprint();
  if (entries_.size() < records_max && bytes < bytes_max) return true;
  if (is_writing() || bytes >= 8 * bytes_max) return false;
  std::map<broker::OrderingKey, const Entry*> suspects;
  for (const Entry& entry : entries_) {
    if (entry.is_suspect()) suspects.emplace(rule::order_of(*entry.record), &entry);
    if (!entry.failure && !suspects.contains(rule::order_of(*entry.record))) return false;
  }
  for (const auto& [key, first] : suspects)
    request({.key = key, .shown = {std::string(first->record->publisher()), first->failure->why.error, 1}});
  return true;
}

// ---------------------------------------------------------------- what to write

std::optional<SinkWrite> LaneTriage::next(TimePoint now) {
  if (is_writing()) return std::nullopt;
  review(now);
  if (planner_.is_backing_off(now)) return std::nullopt;
  // Ordinary writes and the retries of parked keys take turns.
  const bool retries_are_due =
      retries_.is_due(now) && now >= evidence_.retries_wait_until && !detached_.has_retries();
  if (std::exchange(write_.of_retries, false) || !retries_are_due) writing_ = planner_.choose(now);
  if (!is_writing() && retries_are_due) {
    write_.of_retries = true;
    take_retries();
    writing_ = planner_.choose_retries();
  }
  return is_writing() ? std::optional(begin_write(now)) : std::nullopt;
}

SinkWrite LaneTriage::begin_write(TimePoint now) {
  write_ = {++evidence_.clock, evidence_.success, evidence_.streak == 0, write_.of_retries, now};
  write_.is_repetition = entries_[writing_[0]].is_kept();
  SinkWrite write{.was_parked = write_.of_retries,
                  .may_detach = write_.of_retries || !planner_.is_probing(),
                  .serial = write_.began,
                  .is_repetition = write_.is_repetition,
                  .batch_failures = UINT32_MAX};
  const bool may_skip = !evidence_.faulty_actions.empty() && !planner_.is_retrying();
  write.records.reserve(writing_.size());
  for (const std::size_t index : writing_) {
    Entry& entry = entries_[index];
    write.records.push_back(entry.record);
    write.batch_failures = std::min(write.batch_failures, entry.batch_failures);
    entry.skippable =
        may_skip && evidence_.has_known_fault(*entry.record) && !assessor_.lacks_room(*entry.record);
    if (may_skip) write.skippable.push_back(entry.skippable);
    // Until another record has succeeded, retries and probes must take turns.
    if (entry.failure && evidence_.success < entry.failure->last) write.may_detach = false;
  }
  return write;
}

void LaneTriage::take_retries() {
  for (KeyRetries::Retry& one : retries_.take())
    entries_.push_back({std::move(one.record), nullptr, one.attempts, true});
}

/// A key that now has another kind of failure stays here for comparison.
void LaneTriage::return_retries() {
  std::unordered_set<broker::OrderingKey> suspects;
  std::vector<KeyRetries::Retry> untried;
  for (Entry& entry : entries_) {
    if (!std::exchange(entry.was_parked, false)) continue;
    if (entry.is_suspect()) suspects.insert(rule::order_of(*entry.record));
    if (!entry.failure && !suspects.contains(rule::order_of(*entry.record)))
      untried.push_back({std::exchange(entry.record, {}), entry.attempts});
  }
  retries_.end_write(std::move(untried));
}

/// Applies what all lanes have learned to the earlier failures.
void LaneTriage::review(TimePoint now) {
  std::erase_if(evidence_.faulty_actions, [&](const auto& action) { return action.second.until <= now; });
  for (Entry& entry : entries_) {
    if (!entry.failure) continue;
    Failure& failure = *entry.failure;
    if (!failure.others_succeed_since && evidence_.success_began > failure.first)
      failure.others_succeed_since = now;
    if (failure.doomed && (failure.first <= evidence_.general_failure || assessor_.lacks_room(*entry.record)))
      failure.doomed = false;
    if (!failure.doomed || (!failure.others_succeed_since && now < failure.since + rejection_wait)) continue;
    if (failure.others_succeed_since) evidence_.note_fault(entry, now);
    set_aside(entry, std::move(failure.why));
  }
  std::erase_if(entries_, [](const Entry& entry) { return !entry.record; });
}

// ---------------------------------------------------------------- what a result means

void LaneTriage::settle(rule::BatchResult result, TimePoint now) {
  write_.lane_time = std::chrono::duration_cast<Duration>(now - write_.began_at);
  if (result.running.empty()) {
    const bool has_parked = apply(std::move(result), now);
    write_.of_retries ? plan_retries(has_parked, now) : plan(has_parked, false, now);
  } else {
    detach(std::move(result));
  }
  settle_detached(now);
}

void LaneTriage::settle(std::uint64_t serial, rule::BatchResult result, TimePoint now) {
  if (is_writing() && serial == write_.began) return settle(std::move(result), now);
  detached_.update(serial, std::move(result));
  // The entries must keep their indexes during a write.
  if (!is_writing()) settle_detached(now);
}

void LaneTriage::detach(rule::BatchResult result) {
  if (write_.of_retries) take_retries();
  detached_.detach(write_, writing_, entries_);
  detached_.update(write_.began, std::move(result));
  if (write_.of_retries) return return_retries();
  planner_.note_detached();
}

void LaneTriage::settle_detached(TimePoint now) {
  while (std::optional<DetachedWrites::Part> part = detached_.take_ended(entries_)) {
    if (part->indexes.empty()) {
      pause(part->result, {}, now);
      continue;
    }
    const LaneWrite last = std::exchange(write_, part->write);
    writing_ = std::move(part->indexes);
    const bool has_parked = apply(std::move(part->result), now);
    if (write_.of_retries) {
      // Retries that have waited in vain for a connection say nothing about the destination.
      const bool was_interrupted = interrupted_;
      plan_retries(has_parked, now);
      interrupted_ = interrupted_ && was_interrupted;
    } else {
      plan(has_parked, true, now);
    }
    write_ = last;
  }
  writing_.clear();
  review(now);
}

/// Returns whether single keys have held up the write.
bool LaneTriage::apply(rule::BatchResult result, TimePoint now) {
  keep_together(result);
  result.outcomes.resize(writing_.size(), rule::Outcome::retry);
  planner_.divide(result, writing_, write_.of_retries);
  std::ranges::sort(result.rejections, {}, &rule::BatchResult::Rejection::index);
  auto why = result.rejections.begin();
  Blocked blocked;
  std::set<broker::OrderingKey> limited;
  // A write that meets a blocked key ends early, which says nothing about its other records.
  const bool is_partial = !result.rejections.empty() && std::ranges::any_of(result.outcomes, may_block_key) &&
                          std::ranges::count(result.outcomes, rule::Outcome::written) != 0;
  for (std::size_t i = 0; i < writing_.size(); ++i) {
    Entry& entry = entries_[writing_[i]];
    const rule::Outcome outcome = result.outcomes[i];
    while (why != result.rejections.end() && why->index < i) ++why;
    const bool is_explained = why != result.rejections.end() && why->index == i;
    if (is_explained && outcome == rule::Outcome::overloaded && !result.refusal)
      limited.insert(rule::order_of(*entry.record));
    // The destination names a record that others wait for, so that an operator can skip it.
    if (is_explained && outcome == rule::Outcome::retry) blocking_.note(*entry.record, *why);
    if (outcome == rule::Outcome::written) {
      note_success(entry, now);
    } else if (outcome == rule::Outcome::overloaded && !is_explained) {
      // Nothing points to this record, but an operator may know better and skip it.
      if (i == 0)
        blocking_.note(*entry.record, result.refusal.value_or(rule::BatchResult::Rejection{0, result.error}));
      settle_one(entry, rule::Outcome::retry, {}, blocked, now);
    } else if (outcome != rule::Outcome::retry || !is_partial) {
      settle_one(entry, outcome, is_explained ? std::move(*why) : rule::BatchResult::Rejection{}, blocked,
                 now);
    }
  }
  if (write_.of_retries) take_retries();
  if (!blocked.empty() && !write_.of_retries && evidence_.success < write_.began &&
      planner_.has_longest_backoff())
    block_untried(blocked);
  if (!blocked.empty()) park(blocked, now);
  pause(result, limited, now);
  return !blocked.empty() || (is_partial && !write_.of_retries);
}

void LaneTriage::keep_together(const rule::BatchResult& result) {
  // A write without outcomes has not reached the destination.
  if (result.outcomes.empty() || (result.kept_together.empty() && !write_.is_repetition)) return;
  for (std::size_t i = 0; i < writing_.size(); ++i) {
    Entry& entry = entries_[writing_[i]];
    entry.kept_batch = i < result.kept_together.size() && result.kept_together[i] ? write_.began : 0;
    if (entry.is_kept()) entry.batch_failures = result.batch_failures;
  }
}

void LaneTriage::settle_one(Entry& entry, rule::Outcome outcome, rule::BatchResult::Rejection why,
                            Blocked& blocked, TimePoint now) {
  if (outcome != rule::Outcome::retry) entry.record = evidence_.with_fallbacks(entry.record);
  // A failing probe must not park the key of an overdue record again.
  const Entry& first = planner_.is_probing() ? first_suspect_for(entry, entries_) : entry;
  const FailureFacts facts = assessor_.facts_of(entry, *first.record, outcome, write_, now);
  const Remedy remedy = remedy_for(outcome, facts);
  if (remedy == Remedy::repeat) return;
  if (remedy == Remedy::drop) {
    blocking_.erase(*entry.record);
    return settled_.dropped.push_back(std::exchange(entry, {}).record);
  }
  const broker::OrderingKey key = rule::order_of(*entry.record);
  const bool blocks_key = &first == &entry;
  if (remedy == Remedy::park) {
    if (!blocked.emplace(key, why.error).second || !blocks_key) return;
    std::optional<TimePoint>& since = blocking_.note(*entry.record, why).failing_since;
    if (!since && outcome != rule::Outcome::overloaded && (facts & fact::no_room) == 0) since = now;
    return;
  }
  if ((facts & fact::skipped) != 0) return set_aside(entry, std::move(why));
  // The key's own next records may be all that there is to compare this one with.
  if (entry.was_parked && remedy == Remedy::compare) request({.key = key, .resumes = true});
  if (remedy == Remedy::compare && blocks_key) blocking_.note(*entry.record, why);
  evidence_.note_failure(entry, outcome == rule::Outcome::unavailable ? rule::Outcome::failed : outcome,
                         std::move(why), now);
  entry.failure->doomed = remedy == Remedy::set_aside_soon;
  if (remedy != Remedy::set_aside) return;
  evidence_.note_fault(entry, now);
  set_aside(entry, std::move(entry.failure->why));
}

/// Several writes in a row have achieved nothing, so the same actions would fail for other keys too.
/// Parking those keys without an attempt gets past them quickly.
void LaneTriage::block_untried(Blocked& blocked) const {
  std::map<std::uint64_t, const std::string*> actions;
  std::unordered_set<broker::OrderingKey> seen;
  for (const std::size_t index : writing_) {
    const Entry& entry = entries_[index];
    if (!entry.record || entry.failure || !seen.insert(rule::order_of(*entry.record)).second) continue;
    const std::uint64_t action = rule::action_key(*entry.record);
    if (const auto own = blocked.find(rule::order_of(*entry.record)); own != blocked.end()) {
      actions[action] = &own->second;
    } else if (actions.contains(action)) {
      blocked.emplace(rule::order_of(*entry.record), *actions[action]);
    }
  }
}

void LaneTriage::park(const Blocked& blocked, TimePoint now) {
  const bool others_succeed = now < evidence_.healthy_until;
  std::map<broker::OrderingKey, broker::ParkRequest> requests;
  for (Entry& entry : entries_) {
    const auto found =
        !entry.record || entry.is_doomed() ? blocked.end() : blocked.find(rule::order_of(*entry.record));
    if (found == blocked.end()) continue;
    Entry own = std::exchange(entry, {});
    if (own.record->qos() == mqtt::QoS::at_most_once) {
      settled_.dropped.push_back(std::move(own.record));
      continue;
    }
    broker::ParkRequest& one = requests[found->first];
    if (one.records.empty()) {
      if (++own.attempts.deliveries == 1) first_parked_ = write_.began;
      if (others_succeed) ++own.attempts.failures;
      one = {found->first,
             {},
             own.attempts,
             KeyRetries::delay_after(own.attempts, others_succeed),
             {std::string(own.record->publisher()), found->second, own.attempts.deliveries}};
    }
    one.records.push_back(std::move(own.record));
  }
  settled_.retried += requests.size();
  for (auto& [key, one] : requests) request(std::move(one));
}

/// Honors a Retry-After. `keys` are the refused keys, which the write has just parked.
void LaneTriage::pause(const rule::BatchResult& result, const std::set<broker::OrderingKey>& keys,
                       TimePoint now) {
  if (result.pause == Duration(0)) return;
  const Duration time = std::min<Duration>(result.pause, std::chrono::hours(1));
  bool delays_keys = false;
  for (broker::ParkRequest& one : settled_.parked) {
    if (!one.delay || !keys.contains(one.key)) continue;
    one.delay = std::max(*one.delay, time);
    delays_keys = has_paused_keys_ = true;
  }
  evidence_.note_pause(write_, delays_keys && result.pauses_keys, time, now);
}

void LaneTriage::request(broker::ParkRequest request) {
  retries_.note(request);
  settled_.parked.push_back(std::move(request));
}

void LaneTriage::note_success(Entry& entry, TimePoint now) {
  evidence_.note_success(entry, write_, now);
  if (!blocking_.empty()) blocking_.erase(*entry.record);
  settled_.written.push_back(std::exchange(entry, {}).record);
}

void LaneTriage::set_aside(Entry& entry, rule::BatchResult::Rejection why) {
  if (entry.attempts.deliveries != 0) first_parked_ = 0;
  blocking_.erase(*entry.record);
  settled_.set_aside.push_back(
      {std::exchange(entry, {}).record, std::move(why.error), std::move(why.record)});
}

void LaneTriage::plan_retries(bool has_parked, TimePoint now) {
  const auto is_untried = [this](std::size_t index) {
    return entries_[index].record && !entries_[index].failure;
  };
  interrupted_ = std::ranges::all_of(writing_, is_untried);
  if (interrupted_) settled_.retried += writing_.size();
  const bool others_succeed = evidence_.success > std::exchange(last_retries_, evidence_.clock);
  if (has_parked || interrupted_) retries_.pause(write_.lane_time, others_succeed, now);
  return_retries();
}

/// Tells the planner what an ordinary write has left.
void LaneTriage::plan(bool has_parked, bool was_detached, TimePoint now) {
  WritePlanner::Summary summary{.has_parked = has_parked, .was_detached = was_detached};
  for (const std::size_t index : writing_) {
    Failure* const failure = entries_[index].failure.get();
    const bool has_failed = failure != nullptr && failure->last > write_.began;
    if (has_failed && !failure->others_succeed_since && evidence_.success > failure->last)
      failure->others_succeed_since = now;
    if (!entries_[index].record ||
        (has_failed && failure->doomed && failure->first > evidence_.general_failure))
      continue;
    ++summary.left;
    summary.refused = summary.refused || has_failed;
    summary.is_kept_again = summary.is_kept_again || (write_.is_repetition && entries_[index].is_kept());
  }
  settled_.retried += summary.left;
  summary.progress = has_parked ? evidence_.success > write_.began : summary.left < writing_.size();
  interrupted_ = summary.is_interrupted();
  planner_.note(summary, now);
}

// ---------------------------------------------------------------- operators

void LaneTriage::handle(const BlockingRequest& asked, BlockingReply& reply) {
  const std::vector<BlockingRecords::Blocker*> selected = blocking_.select(asked);
  for (BlockingRecords::Blocker* blocker : selected) {
    if (asked.action == BlockingRequest::Action::skip) {
      if (const std::string_view why = lack_of_room(blocker->action); !why.empty()) {
        reply.refusal = why;
        continue;
      }
      blocking_.skip(*blocker);
    }
    if (++reply.count <= BlockingReply::listed_max) reply.listed.push_back(blocker->shown);
  }
  if (asked.action == BlockingRequest::Action::show || selected.empty()) return;
  retry_now();
  recall(selected);
}

/// Ends the delay of each blocking record whose key is parked.
void LaneTriage::recall(const std::vector<BlockingRecords::Blocker*>& blockers) {
  std::unordered_set<broker::OrderingKey> here;
  for (const Entry& entry : entries_) here.insert(rule::order_of(*entry.record));
  for (const BlockingRecords::Blocker* one : blockers) {
    if (here.contains(one->key) || retries_.has_key(one->key) || detached_.has_key(one->key)) continue;
    const BlockingRecord& shown = one->shown;
    request({one->key,
             {},
             {.deliveries = shown.attempts},
             Duration(0),
             {shown.client, shown.error, shown.attempts}});
  }
}

/// A batch that loses a record cannot be repeated unchanged, so the destination may divide the rest at once.
void LaneTriage::release_batch(std::uint64_t batch) {
  for (Entry& entry : entries_) {
    if (entry.kept_batch == batch) entry.batch_failures = UINT32_MAX;
  }
}

void LaneTriage::set_aside_skipped() {
  if (!blocking_.has_skipped() || is_writing()) return;
  take_retries();
  for (Entry& entry : entries_) {
    const BlockingRecords::Blocker* blocker = blocking_.find(*entry.record);
    if (blocker == nullptr || !blocker->skipped || assessor_.lacks_room(*entry.record)) continue;
    if (entry.is_kept()) release_batch(entry.kept_batch);
    set_aside(entry, {0, blocker->shown.error, blocker->shown.description});
    interrupted_ = false;
  }
  return_retries();
  std::erase_if(entries_, [](const Entry& entry) { return !entry.record; });
}

}  // namespace meshmq::node
