#include "node/tables/store_writer.hpp"

#include <algorithm>
#include <utility>

#include "base/hash.hpp"

namespace meshmq::node {

std::uint64_t StoreWriter::write(StoreArea area, std::string_view key, std::string value) {
  return put(area, key, std::move(value));
}

std::uint64_t StoreWriter::erase(StoreArea area, std::string_view key) {
  return put(area, key, std::nullopt);
}

std::uint64_t StoreWriter::put(StoreArea area, std::string_view key, std::optional<std::string> value) {
  for (std::uint64_t hash = hash_bytes(key, static_cast<std::uint64_t>(area));; ++hash) {
    const auto [place, is_new] = places_.try_emplace(hash, next_.size());
    if (is_new) next_.push_back({area, std::string(key)});
    StoreChange& change = next_[place->second];
    if (change.area != area || change.key != key) continue;
    change.value = std::move(value);
    return ++last_;
  }
}

void StoreWriter::defer(std::uint64_t change) {
  if (change == not_urgent_ + 1 && change - durable_ < deferred_max) not_urgent_ = change;
}

void StoreWriter::defer_after(std::uint64_t change, TimePoint deadline) {
  if (change != not_urgent_) return;
  if (change == std::max(under_way_, durable_)) delay_ends_ = deadline;
  not_urgent_ = last_;
}

void StoreWriter::hurry() {
  delay_ends_ = {};
}

std::optional<TimePoint> StoreWriter::deferred_until() const {
  if (under_way_ != 0 || next_.empty() || failing_ || held_ || not_urgent_ != last_) return std::nullopt;
  return delay_ends_;
}

void StoreWriter::end_of_turn(Now now) {
  if (under_way_ != 0 || next_.empty() || held_ || now.mono < not_before_) return;
  if (deferred_until() > now.mono) return;
  if (on_batch) on_batch();
  under_way_ = not_urgent_ = last_;
  delay_ends_ = now.mono + commit_delay_;
  batch_size_ = next_.size();
  places_ = decltype(places_)();
  disk_.store(std::exchange(next_, {}));
}

void StoreWriter::stored(StoreOutcome outcome, Now now) {
  const std::uint64_t number = std::exchange(under_way_, 0);
  if (outcome.result) {
    durable_ = number;
    if (std::exchange(failing_, false)) log_.warning("Disk writes have recovered");
    return;
  }
  if (!std::exchange(failing_, true)) {
    log_.critical("Changes are not durable: {}. Keeping them in memory and retrying",
                  outcome.result.error().message);
  }
  not_before_ = now.mono + retry_pause;
  // The failed rows keep their order, followed by what has changed since.
  StoreBatch since = std::exchange(next_, {});
  places_.clear();
  const std::uint64_t last = last_;
  for (StoreChange& change : outcome.unwritten) put(change.area, change.key, std::move(change.value));
  for (StoreChange& change : since) put(change.area, change.key, std::move(change.value));
  last_ = last;
}

}  // namespace meshmq::node
