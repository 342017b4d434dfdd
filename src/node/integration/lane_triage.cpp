#include "node/integration/lane_triage.hpp"

#include <algorithm>
#include <unordered_set>

#include "base/assert.hpp"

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
  evidence_.start_over();
  blocking_.reset_times();
  retry_now();
  if (std::exchange(has_paused_keys_, false)) recall(blocking_.select({}));
}

bool LaneTriage::is_failing() const {
  return interrupted_ || (first_parked_ && !evidence_.has_success_after(*first_parked_)) ||
         std::ranges::any_of(entries_, [](const Entry& entry) {
           return entry.is_suspect() && !entry.failure->others_succeed_since;
         });
}

bool LaneTriage::ask_for_more() {
  if (std::ranges::all_of(entries_, &Entry::is_doomed)) return true;
  const auto holds_up_key = [](const Entry& entry) { return entry.is_suspect() || entry.is_kept(); };
  if (std::ranges::none_of(entries_, holds_up_key)) return false;
  // The first record is not counted, so that a huge one cannot keep the lane from reading others.
  std::size_t bytes = 0;
  for (std::size_t i = 1; i < entries_.size(); ++i) bytes += entries_[i].record->footprint();
  if (entries_.size() < records_max && bytes < bytes_max) return true;
  if (current_ || bytes >= 8 * bytes_max) return false;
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
  if (current_) return std::nullopt;
  review(now);
  if (planner_.is_backing_off(now)) return std::nullopt;
  current_ = choose_write(now);
  return current_ ? std::optional(begin_write(*current_, now)) : std::nullopt;
}

/// Ordinary writes and the retries of parked keys take turns.
std::optional<LaneWrite> LaneTriage::choose_write(TimePoint now) {
  const bool retries_are_due =
      retries_.is_due(now) && !evidence_.defers_retries(now) && !detached_.has_retries();
  LaneWrite write;
  if (has_just_retried_ || !retries_are_due) write.indexes = planner_.choose(now);
  has_just_retried_ = write.of_retries = write.indexes.empty() && retries_are_due;
  if (write.of_retries) {
    take_retries();
    write.indexes = planner_.choose_retries();
  }
  return write.indexes.empty() ? std::nullopt : std::optional(std::move(write));
}

SinkWrite LaneTriage::begin_write(LaneWrite& write, TimePoint now) {
  evidence_.note_write(write, now);
  write.is_repetition = entries_[write.indexes[0]].is_kept();
  SinkWrite batch{.was_parked = write.of_retries,
                  .may_detach = write.of_retries || !planner_.is_probing(),
                  .serial = write.began.value,
                  .is_repetition = write.is_repetition,
                  .batch_failures = UINT32_MAX};
  const bool may_skip = evidence_.has_faulty_actions() && !planner_.is_retrying();
  batch.records.reserve(write.indexes.size());
  for (const std::size_t index : write.indexes) {
    Entry& entry = entries_[index];
    batch.records.push_back(entry.record);
    batch.batch_failures = std::min(batch.batch_failures, entry.batch_failures);
    entry.skippable =
        may_skip && evidence_.has_known_fault(*entry.record) && !assessor_.lacks_room(*entry.record);
    if (may_skip) batch.skippable.push_back(entry.skippable);
    // Until another record has succeeded, the lane waits for this retry, so that a probe can follow it.
    if (entry.failure && !evidence_.has_success_after(entry.failure->last)) batch.may_detach = false;
  }
  return batch;
}

void LaneTriage::take_retries() {
  for (KeyRetries::Retry& one : retries_.take())
    entries_.push_back({std::move(one.record), nullptr, one.attempts, true});
}

/// Returns to KeyRetries the entries that a retry has not reached. A key whose retry has failed without being
/// parked again stays in the triage, where it is compared with other keys.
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

/// Judges earlier failures again by the latest evidence, and removes the entries whose records have left.
void LaneTriage::review(TimePoint now) {
  MESHMQ_ASSERT(!current_, "the entries must keep their positions during a write");
  evidence_.expire_faults(now);
  for (Entry& entry : entries_) {
    if (!entry.failure) continue;
    Failure& failure = *entry.failure;
    if (!failure.others_succeed_since && evidence_.has_successful_write_after(failure.first))
      failure.others_succeed_since = now;
    if (failure.doomed && (evidence_.has_outage_since(failure.first) || assessor_.lacks_room(*entry.record)))
      failure.doomed = false;
    if (!failure.doomed || (!failure.others_succeed_since && now < failure.since + rejection_wait)) continue;
    if (failure.others_succeed_since) evidence_.note_fault(entry, now);
    set_aside(entry, std::move(failure.why));
  }
  std::erase_if(entries_, [](const Entry& entry) { return !entry.record; });
}

// ---------------------------------------------------------------- what a result means

void LaneTriage::settle(std::uint64_t serial, rule::BatchResult result, TimePoint now) {
  if (current_ && current_->began == SinkStamp(serial)) {
    LaneWrite write = *std::exchange(current_, std::nullopt);
    write.lane_time = std::chrono::duration_cast<Duration>(now - write.began_at);
    if (result.running.empty()) {
      finish(write, std::move(result), now);
    } else {
      detach(std::move(write), std::move(result));
    }
  } else {
    detached_.update(SinkStamp(serial), std::move(result));
  }
  // The results of detached writes wait for the current write, because they move entries.
  if (!current_) settle_detached(now);
}

void LaneTriage::detach(LaneWrite write, rule::BatchResult result) {
  MESHMQ_ASSERT(result.running.size() == write.indexes.size(), "an interim result describes every record");
  const SinkStamp began = write.began;
  const bool of_retries = write.of_retries;
  if (of_retries) take_retries();
  detached_.detach(std::move(write), entries_);
  detached_.update(began, std::move(result));
  of_retries ? return_retries() : planner_.note_detached();
}

void LaneTriage::settle_detached(TimePoint now) {
  while (std::optional<DetachedWrites::Part> part = detached_.take_ended(entries_)) {
    if (part->write.indexes.empty()) {
      // No record has ended, so the pause counts against the lane's latest write.
      pause(has_just_retried_, part->result, {}, now);
    } else {
      finish(part->write, std::move(part->result), now);
    }
  }
  review(now);
}

void LaneTriage::finish(const LaneWrite& write, rule::BatchResult result, TimePoint now) {
  const bool has_parked = apply(write, std::move(result), now);
  write.of_retries ? plan_retries(write, has_parked, now) : plan(write, has_parked, now);
}

/// Returns whether single keys have held up the write.
bool LaneTriage::apply(const LaneWrite& write, rule::BatchResult result, TimePoint now) {
  keep_together(write, result);
  result.outcomes.resize(write.indexes.size(), rule::Outcome::retry);
  planner_.divide(result, write);
  std::ranges::sort(result.rejections, {}, &rule::BatchResult::Rejection::index);
  auto why = result.rejections.begin();
  Blocked blocked;
  std::set<broker::OrderingKey> limited;
  // A write that meets a blocked key ends early, which says nothing about its other records.
  const bool is_partial = !result.rejections.empty() && std::ranges::any_of(result.outcomes, may_block_key) &&
                          std::ranges::count(result.outcomes, rule::Outcome::written) != 0;
  for (std::size_t i = 0; i < write.indexes.size(); ++i) {
    Entry& entry = entries_[write.indexes[i]];
    const rule::Outcome outcome = result.outcomes[i];
    while (why != result.rejections.end() && why->index < i) ++why;
    const bool is_explained = why != result.rejections.end() && why->index == i;
    if (is_explained && outcome == rule::Outcome::overloaded && !result.refusal)
      limited.insert(rule::order_of(*entry.record));
    // The destination names a record that others wait for, so that an operator can skip it.
    if (is_explained && outcome == rule::Outcome::retry) blocking_.note(*entry.record, *why);
    if (outcome == rule::Outcome::written) {
      note_success(write, entry, now);
    } else if (outcome == rule::Outcome::overloaded && !is_explained) {
      // Nothing points to this record, but an operator may know better and skip it.
      if (i == 0)
        blocking_.note(*entry.record, result.refusal.value_or(rule::BatchResult::Rejection{0, result.error}));
      settle_one(write, entry, rule::Outcome::retry, {}, blocked, now);
    } else if (outcome != rule::Outcome::retry || !is_partial) {
      settle_one(write, entry, outcome, is_explained ? std::move(*why) : rule::BatchResult::Rejection{},
                 blocked, now);
    }
  }
  if (write.of_retries) take_retries();
  if (!blocked.empty() && !write.of_retries && !evidence_.has_success_after(write.began) &&
      planner_.has_longest_backoff())
    block_untried(write, blocked);
  if (!blocked.empty()) park(write, blocked, now);
  pause(write.of_retries, result, limited, now);
  return !blocked.empty() || (is_partial && !write.of_retries);
}

void LaneTriage::keep_together(const LaneWrite& write, const rule::BatchResult& result) {
  // A write without outcomes has not reached the destination.
  if (result.outcomes.empty() || (result.kept_together.empty() && !write.is_repetition)) return;
  for (std::size_t i = 0; i < write.indexes.size(); ++i) {
    Entry& entry = entries_[write.indexes[i]];
    entry.kept_batch = i < result.kept_together.size() && result.kept_together[i] ? write.began : SinkStamp();
    if (entry.is_kept()) entry.batch_failures = result.batch_failures;
  }
}

void LaneTriage::settle_one(const LaneWrite& write, Entry& entry, rule::Outcome outcome,
                            rule::BatchResult::Rejection why, Blocked& blocked, TimePoint now) {
  if (outcome != rule::Outcome::retry) entry.record = policy_.with_fallbacks(entry.record);
  // A failing probe must not park the key of an overdue record again.
  const Entry& first = planner_.is_probing() ? first_suspect_for(entry, entries_) : entry;
  const FailureFacts facts = assessor_.facts_of(entry, *first.record, outcome, write, now);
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
void LaneTriage::block_untried(const LaneWrite& write, Blocked& blocked) const {
  std::map<std::uint64_t, const std::string*> actions;
  std::unordered_set<broker::OrderingKey> seen;
  for (const std::size_t index : write.indexes) {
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

void LaneTriage::park(const LaneWrite& write, const Blocked& blocked, TimePoint now) {
  const bool others_succeed = evidence_.has_recent_success(now);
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
      if (++own.attempts.deliveries == 1) first_parked_ = write.began;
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
void LaneTriage::pause(bool of_retries, const rule::BatchResult& result,
                       const std::set<broker::OrderingKey>& keys, TimePoint now) {
  if (result.pause == Duration(0)) return;
  const Duration time = std::min<Duration>(result.pause, std::chrono::hours(1));
  bool delays_keys = false;
  for (broker::ParkRequest& one : settled_.parked) {
    if (!one.delay || !keys.contains(one.key)) continue;
    one.delay = std::max(*one.delay, time);
    delays_keys = has_paused_keys_ = true;
  }
  evidence_.note_pause(of_retries, delays_keys && result.pauses_keys, time, now);
}

void LaneTriage::request(broker::ParkRequest request) {
  retries_.note(request);
  settled_.parked.push_back(std::move(request));
}

void LaneTriage::note_success(const LaneWrite& write, Entry& entry, TimePoint now) {
  evidence_.note_success(entry, write, now);
  if (!blocking_.empty()) blocking_.erase(*entry.record);
  settled_.written.push_back(std::exchange(entry, {}).record);
}

void LaneTriage::set_aside(Entry& entry, rule::BatchResult::Rejection why) {
  if (entry.attempts.deliveries != 0) first_parked_.reset();
  blocking_.erase(*entry.record);
  settled_.set_aside.push_back(
      {std::exchange(entry, {}).record, std::move(why.error), std::move(why.record)});
}

void LaneTriage::plan_retries(const LaneWrite& write, bool has_parked, TimePoint now) {
  const auto is_untried = [this](std::size_t index) {
    return entries_[index].record && !entries_[index].failure;
  };
  const bool none_tried = std::ranges::all_of(write.indexes, is_untried);
  // Detached retries that have waited in vain for a connection say nothing about the destination.
  interrupted_ = none_tried && (interrupted_ || !write.is_detached);
  if (none_tried) settled_.retried += write.indexes.size();
  const bool others_succeed = evidence_.has_success_after(std::exchange(last_retries_, evidence_.latest()));
  if (has_parked || none_tried) retries_.pause(write.lane_time, others_succeed, now);
  return_retries();
}

/// Tells the planner which records of an ordinary write must be written again, and why.
void LaneTriage::plan(const LaneWrite& write, bool has_parked, TimePoint now) {
  WritePlanner::Summary summary{.has_parked = has_parked, .was_detached = write.is_detached};
  for (const std::size_t index : write.indexes) {
    Failure* const failure = entries_[index].failure.get();
    const bool has_failed = failure != nullptr && failure->last > write.began;
    if (has_failed && !failure->others_succeed_since && evidence_.has_success_after(failure->last))
      failure->others_succeed_since = now;
    if (!entries_[index].record ||
        (has_failed && failure->doomed && !evidence_.has_outage_since(failure->first)))
      continue;
    ++summary.left;
    summary.refused = summary.refused || has_failed;
    summary.is_kept_again = summary.is_kept_again || (write.is_repetition && entries_[index].is_kept());
  }
  settled_.retried += summary.left;
  summary.progress =
      has_parked ? evidence_.has_success_after(write.began) : summary.left < write.indexes.size();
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
void LaneTriage::release_batch(SinkStamp batch) {
  for (Entry& entry : entries_) {
    if (entry.kept_batch == batch) entry.batch_failures = UINT32_MAX;
  }
}

void LaneTriage::set_aside_skipped() {
  if (!blocking_.has_skipped() || current_) return;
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
