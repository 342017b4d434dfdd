#pragma once
// Messages that wait for a session whose client is offline, slow, or has a full inflight window.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "base/time.hpp"
#include "broker/contract/containers/ring.hpp"
#include "broker/contract/messages/outgoing.hpp"
#include "broker/contract/settings/paging.hpp"
#include "broker/contract/settings/queue_priorities.hpp"
#include "broker/session/paged_index.hpp"

namespace meshmq::broker {

/// A FIFO queue that also removes its oldest QoS 0 message in amortised constant time.
class ResidentMessages {
 public:
  std::size_t size() const { return skipped_.size() + rest_.size(); }
  bool empty() const { return size() == 0; }
  std::size_t qos0_count() const { return qos0_count_; }
  const Outgoing& operator[](std::size_t i) const {
    return i < skipped_.size() ? skipped_[i] : rest_[i - skipped_.size()];
  }
  Outgoing& operator[](std::size_t i) {
    return i < skipped_.size() ? skipped_[i] : rest_[i - skipped_.size()];
  }

  void push_back(Outgoing&& outgoing) {
    if (outgoing.qos == mqtt::QoS::at_most_once) ++qos0_count_;
    rest_.push_back(std::move(outgoing));
  }
  Outgoing pop_front() {
    Outgoing outgoing = skipped_.empty() ? rest_.pop_front() : skipped_.pop_front();
    if (outgoing.qos == mqtt::QoS::at_most_once) --qos0_count_;
    return outgoing;
  }
  /// There must be one.
  Outgoing pop_qos0() {
    while (rest_.front().qos != mqtt::QoS::at_most_once) skipped_.push_back(rest_.pop_front());
    --qos0_count_;
    return rest_.pop_front();
  }

 private:
  Ring<Outgoing> skipped_;  ///< the oldest messages, none of them QoS 0
  Ring<Outgoing> rest_;
  std::size_t qos0_count_ = 0;
};

class ParkedKeys;

/// A message that was evicted or has expired.
struct Removed {
  QueueEntry entry;
  mqtt::MessagePtr message{};  ///< nullptr: it was paged out
};

/// One level for each priority, usually one in all. The highest level is served first, but only for ten
/// messages per priority step in each round, so that no level starves (as in EMQ X 4.3). A topic has one
/// priority, which preserves its order.
///
/// A level is a resident front followed by a paged-out tail, of which only an index is in memory. Paging is
/// SessionJournal's job and limits are Delivery's. Owned by one session.
class MessageQueue {
 public:
  std::size_t size() const { return resident_size_ + paged_size_; }
  bool empty() const { return size() == 0; }
  std::size_t size(std::uint16_t priority) const;
  /// Counts each message as if it were resident and not shared with other queues.
  std::size_t bytes() const { return resident_bytes_ + paged_bytes_; }
  static std::size_t bytes_of(const mqtt::Message& message) { return message.footprint() + sizeof(Outgoing); }
  bool has_qos0(std::uint16_t priority) const;
  bool has_qos0() const {
    return (parked_ && parked_->index.qos0_count() != 0) ||
           std::ranges::any_of(levels_, [](const Level& level) { return level.has_qos0(); });
  }

  /// The level must have no paged-out messages.
  void push(Outgoing outgoing, std::uint16_t priority = 0) {
    Level& level = level_of(priority);
    MESHMQ_ASSERT(!level.has_paged(), "a message would overtake those on disk");
    push_resident(level, std::move(outgoing));
  }
  /// What pop() returns next; nullptr: the queue is empty, or that message is paged out.
  const Outgoing* peek() {
    if (resident_size_ == 0) return nullptr;
    const Level& level = next();
    return level.resident.empty() ? nullptr : &level.resident[0];
  }
  /// Only if peek() has a message.
  Outgoing pop() {
    Level& level = next();
    --level.credit;
    return count_out(level.resident.pop_front());
  }
  /// Assigns every message to the level that these priorities give it.
  void arrange(const QueuePriorities& priorities);

  // --- eviction and expiry
  /// Removes the level's oldest QoS 0 message or, if it has none, its oldest message.
  Removed evict(std::uint16_t priority);
  /// The same for the whole queue, from the lowest level that has such a message.
  Removed evict();
  /// The number of messages by which the levels exceed `limit`.
  std::size_t size_beyond(std::size_t limit) const;
  /// As evict(), from the lowest level that exceeds `limit`. There must be one.
  Removed evict_beyond(std::size_t limit);
  /// No message expires earlier.
  WallMillis earliest_expiry() const { return earliest_expiry_; }
  /// Removes all expired resident messages, and up to `paged_max` paged-out ones of each level.
  std::vector<Removed> take_expired(WallMillis now, std::size_t paged_max);
  /// When expired messages are next swept from an offline queue; TimePoint{}: as soon as possible.
  TimePoint sweep_at() const { return sweep_at_; }
  void set_sweep_at(TimePoint at) { sweep_at_ = at; }

  // --- resident messages only
  std::size_t resident_size() const { return resident_size_; }
  std::size_t resident_bytes() const { return resident_bytes_; }
  /// Level by level.
  template <class Visit>
  void for_each(Visit&& visit) const {
    for (const Level& level : levels_) {
      for (std::size_t i = 0; i < level.resident.size(); ++i) visit(level.resident[i]);
    }
  }
  /// Sets each Outgoing::row. `row_of` may replace the message by an equal one.
  void assign_rows(const std::function<RowNumber(Outgoing&)>& row_of);
  /// Removes the wanted messages; both they and the rest keep their order.
  std::vector<Outgoing> take_if(const std::function<bool(const Outgoing&)>& wanted);

  /// Inserts messages ahead of all others.
  void put_back(std::vector<Outgoing> older, const QueuePriorities& priorities);

  // --- paging
  bool has_paged() const { return paged_size_ != 0; }
  bool has_paged(std::uint16_t priority) const;
  std::size_t paged_size() const { return paged_size_; }
  std::size_t paged_bytes() const { return paged_bytes_; }
  void push_paged(const QueueEntry& entry, std::uint16_t priority = 0);
  /// Pages out the resident messages beyond `front`; `entry_of` is called once for each.
  void page_out(PageSize front, const std::function<QueueEntry(const Outgoing&)>& entry_of);
  /// Makes the message resident if it is the first paged-out one of its level; otherwise returns false.
  bool page_in(const Outgoing& outgoing);
  std::optional<QueueEntry> take_paged(RowNumber row);
  /// Leaves only the resident messages.
  std::vector<PagedIndex> take_indexes();
  /// Calls visit(index, number of resident messages) for the parked messages, and for each level with
  /// paged-out ones.
  template <class Visit>
  void for_each_index(Visit&& visit) const {
    if (parked_size() != 0) visit(parked_->index, std::size_t{0});
    for (const Level& level : levels_) {
      if (level.has_paged()) visit(*level.paged, level.resident.size());
    }
  }

  // --- parking, for lanes: see LaneReader. A parked message counts as paged out, but is in no level.
  std::size_t parked_size() const { return parked_ ? parked_->index.size() : 0; }
  /// Both are nullptr outside begin_parking() and end_parking().
  const PagedIndex* parked_index() const { return parked_ ? &parked_->index : nullptr; }
  ParkedKeys* parked_keys() const { return parked_ ? parked_->keys.get() : nullptr; }
  void begin_parking(std::shared_ptr<ParkedKeys> keys);
  /// No message may be parked.
  void end_parking() { parked_.reset(); }
  void push_parked(const QueueEntry& entry);
  /// Returns the parked messages to the queue, which must have no resident ones.
  void unpark_all();

  // --- backpressure: a connected client that does not keep up
  bool is_behind() const { return behind_since_ != TimePoint{}; }
  /// Returns since when.
  TimePoint falls_behind(TimePoint now) {
    if (!is_behind()) behind_since_ = now;
    return behind_since_;
  }
  void catches_up() {
    behind_since_ = {};
    given_up_ = false;
  }
  /// Publishers have waited for it once, and will not again until it has caught up.
  bool given_up() const { return given_up_; }
  void give_up() { given_up_ = true; }
  /// The client has reconnected.
  void begins_anew() { behind_since_ = {}; }

 private:
  struct Level {
    std::uint16_t priority = 0;
    std::uint32_t credit = 0;  ///< messages that it may still send in this round
    ResidentMessages resident{};
    std::unique_ptr<PagedIndex> paged{};

    bool has_paged() const { return paged && !paged->empty(); }
    std::size_t size() const { return resident.size() + (paged ? paged->size() : 0); }
    bool has_qos0() const { return resident.qos0_count() != 0 || (paged && paged->qos0_count() != 0); }
  };

  struct Parked {
    PagedIndex index{};
    std::shared_ptr<ParkedKeys> keys{};
  };

  Level& level_of(std::uint16_t priority) {
    return levels_.size() == 1 && levels_.front().priority == priority ? levels_.front()
                                                                       : find_or_add(priority);
  }
  Level& find_or_add(std::uint16_t priority);
  Level& next() {
    if (levels_.size() != 1) return next_of_several();
    levels_.front().credit = 1;
    return levels_.front();
  }
  Level& next_of_several();
  void push_resident(Level& level, Outgoing&& outgoing) {
    ++resident_size_;
    resident_bytes_ += bytes_of(*outgoing.message);
    earliest_expiry_ = std::min(earliest_expiry_, expiry_time(*outgoing.message));
    level.resident.push_back(std::move(outgoing));
  }
  void push_paged(Level& level, const QueueEntry& entry);
  Outgoing count_out(Outgoing&& outgoing) {
    --resident_size_;
    resident_bytes_ -= bytes_of(*outgoing.message);
    return std::move(outgoing);
  }
  void count_in(const QueueEntry& entry);
  QueueEntry count_out(const QueueEntry& entry);
  Removed evict(Level& level);

  std::vector<Level> levels_;  ///< the highest priority first
  std::unique_ptr<Parked> parked_;
  std::size_t resident_size_ = 0;
  std::size_t resident_bytes_ = 0;
  std::size_t paged_size_ = 0;
  std::size_t paged_bytes_ = 0;
  WallMillis earliest_expiry_ = never_expires;
  TimePoint sweep_at_{};
  TimePoint behind_since_{};
  bool given_up_ = false;
};

}  // namespace meshmq::broker
