#include "node/integration/blocking_records.hpp"

#include <algorithm>
#include <utility>

#include "node/integration/dead_letter.hpp"

namespace meshmq::node {

BlockingRecords::Blocker& BlockingRecords::note(const mqtt::Message& record,
                                                const rule::BatchResult::Rejection& why) {
  Blocker& blocker = blockers_[record.id()];
  if (blocker.rank == 0)
    blocker = {{dead_letter_id(record), std::string(record.publisher()), record.created_at()},
               rule::order_of(record),
               rule::action_key(record),
               ++last_rank_};
  BlockingRecord& shown = blocker.shown;
  ++shown.attempts;
  text_bytes_ -= shown.error.size() + shown.description.size();
  if (text_bytes_ < text_bytes_max) {
    shown.error = why.error;
    if (!why.record.empty() && why.record.size() <= description_bytes_max) shown.description = why.record;
  }
  text_bytes_ += shown.error.size() + shown.description.size();
  return blocker;
}

void BlockingRecords::erase(const mqtt::Message& record) {
  const auto gone = blockers_.extract(record.id());
  if (!gone) return;
  text_bytes_ -= gone.mapped().shown.error.size() + gone.mapped().shown.description.size();
  if (gone.mapped().skipped) --skipped_;
}

void BlockingRecords::reset_times() {
  for (auto& [id, blocker] : blockers_) blocker.failing_since.reset();
}

void BlockingRecords::skip(Blocker& blocker) {
  if (!std::exchange(blocker.skipped, true)) ++skipped_;
}

const BlockingRecords::Blocker* BlockingRecords::find(const mqtt::Message& record) const {
  const auto it = blockers_.find(record.id());
  return it == blockers_.end() ? nullptr : &it->second;
}

bool BlockingRecords::has_failed_for(const mqtt::Message& record, Duration time, TimePoint now) const {
  const Blocker* blocker = find(record);
  return blocker != nullptr && blocker->failing_since && now > *blocker->failing_since &&
         std::chrono::duration_cast<Duration>(now - *blocker->failing_since) >= time;
}

std::vector<BlockingRecords::Blocker*> BlockingRecords::select(const BlockingRequest& request) {
  std::unordered_map<broker::OrderingKey, Blocker*> first;
  for (auto& [id, blocker] : blockers_) {
    if (request.client && blocker.shown.client != *request.client) continue;
    Blocker*& known = first[blocker.key];
    if (known == nullptr || blocker.rank < known->rank) known = &blocker;
  }
  std::vector<Blocker*> selected;
  for (const auto& [key, blocker] : first) {
    if (request.record.empty() || blocker->shown.id == request.record) selected.push_back(blocker);
  }
  std::ranges::sort(selected, {}, &Blocker::rank);
  return selected;
}

}  // namespace meshmq::node
