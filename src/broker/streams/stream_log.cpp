#include "broker/streams/stream_log.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "broker/queues/backlog_view.hpp"

namespace meshmq::broker {

namespace {

/// The head of a busy lane is written once in this time.
constexpr StreamTime stream_reservation = stream_time(1000);

std::string_view filter_of_stream_lane(const Session& lane) {
  for (const SubscriptionRef& ref : lane.subscriptions) {
    if (const std::string_view filter = SubscriptionTable::filter_of(*ref.list); !is_lane(filter))
      return filter;
  }
  return "#";
}

}  // namespace

StreamLog::StreamLog(World& world, Session& lane, Now now)
    : world_(world),
      lane_(lane),
      state_(lane.ensure_stream_state()),
      epoch_(world.random.next() | 1),
      index_(filter_of_stream_lane(lane)) {
  state_.current = epoch_;
  if (state_.revision == 0) {
    state_.revision = epoch_;
    world.journal.change_head(lane);
  }
  const std::size_t rows = lane.queue ? lane.queue->size() : 0;
  clock_ = std::max(state_.reserved + rows, stream_time(now.wall));
  recovered_ = {epoch_ - 1, clock_ - rows};
  for (const auto& [epoch, last] : state_.epochs) {
    if (last > tip_.ts) tip_ = {epoch, last};
  }
  newest_ = tip_.ts;
}

bool StreamLog::belongs_to(const Session* lane) const {
  return lane != nullptr && lane->stream_state() != nullptr && lane->stream_state()->current == epoch_;
}

std::uint64_t StreamLog::bytes_in(const Session& lane) {
  return lane.queue ? lane.queue->bytes() - lane.queue->size() * sizeof(Outgoing) : 0;
}

StreamStats StreamLog::stats() const {
  MESHMQ_ASSERT(belongs_to(&lane_), "the epoch of the log has ended");
  StreamStats stats = totals_;
  stats.messages = lane_.queue ? lane_.queue->size() : 0;
  stats.bytes = bytes_in(lane_);
  stats.first_ts = is_indexed_ && !index_.empty() ? index_.front().ts : 0;
  stats.last_ts = newest_;
  return stats;
}

/// No row may be erased while the lane is copied to another node.
bool StreamLog::is_frozen() const {
  return BacklogView(world_.journal, lane_, nullptr).is_frozen();
}

// ---------------------------------------------------------------- appending

void StreamLog::append(Outgoing outgoing, std::uint64_t space, Now now) {
  MESHMQ_ASSERT(belongs_to(&lane_), "the epoch of the log has ended");
  if (recent_ids_.contains(outgoing.message->id(), world_.journal.dedup_ids_expire()))
    return world_.journal.wait_for_original_commit();
  if (const auto stamp = stamp_of_record(*outgoing.message)) return merge(std::move(outgoing), *stamp);
  const std::uint64_t untrimmable = is_indexed_ && !is_frozen() ? 0 : bytes_in(lane_);
  if (untrimmable + outgoing.message->footprint() > space) {
    ++totals_.skipped;
    return;
  }
  stamp_and_store(std::move(outgoing), {epoch_, std::max(clock_ + 1, stream_time(now.wall))});
}

RowNumber StreamLog::store(Outgoing record) {
  world_.journal.enqueue(lane_, std::move(record), QueuePriorities::lowest);
  return lane_.journal->last_row;
}

void StreamLog::stamp_and_store(Outgoing outgoing, StreamStamp stamp) {
  mqtt::MessagePtr record = make_stream_record(*outgoing.message, stamp);
  outgoing.message = record;
  const RowNumber row = store(std::move(outgoing));
  if (!last_row_to_scan_) last_row_to_scan_ = row - 1;
  const DedupWindow* window = lane_.journal->dedup_window.get();
  if (record->qos() != mqtt::QoS::at_most_once && (window == nullptr || !window->is_newest(record->id())))
    recent_ids_.add(record->id());
  add_to_index(*record, stamp, row);
  if (is_caching_ && is_indexed_) cache({stamp.ts, std::move(record)});
}

void StreamLog::merge(Outgoing record, StreamStamp stamp) {
  StreamTime& known = state_.epochs[stamp.epoch];
  if (stamp.ts <= known) return;
  known = stamp.ts;
  state_.revision = hash_mix(state_.revision + 1, epoch_);
  world_.journal.change_head(lane_);
  advance_clock(stamp.ts);
  const mqtt::MessagePtr message = record.message;
  const RowNumber row = store(std::move(record));
  if (is_indexed_) return add_to_index(*message, stamp, row);
  last_row_to_scan_ = row;
}

void StreamLog::add_to_index(const mqtt::Message& record, StreamStamp stamp, RowNumber row) {
  Indexed& last = indexed_[stamp.epoch];
  const StreamTime ts = std::max(stamp.ts, last.assigned + 1);
  last = {stamp.ts,
          index_.insert({ts, row}, record.topic(), record.footprint(), stamp.epoch + (ts - stamp.ts))};
  StreamTime& known = state_.epochs[stamp.epoch];
  known = std::max(known, stamp.ts);
  if (stamp.ts > tip_.ts) tip_ = stamp;
  newest_ = std::max(newest_, last.assigned);
  advance_clock(last.assigned);
}

void StreamLog::advance_clock(StreamTime ts) {
  clock_ = std::max(clock_, ts);
  if (ts <= state_.reserved) return;
  state_.reserved = ts + stream_reservation;
  world_.journal.change_head(lane_);
}

// ---------------------------------------------------------------- trimming

bool StreamLog::erase(RowNumber row) {
  if (!lane_.queue) return false;
  if (lane_.queue->resident_size() != 0) world_.journal.page_out(lane_);
  const std::optional<QueueEntry> entry = lane_.queue->take_paged(row);
  if (entry) world_.journal.discard(lane_, {*entry}, true);
  return entry.has_value();
}

bool StreamLog::trim(const StreamDefinition& limits, std::uint64_t space, Now now) {
  MESHMQ_ASSERT(belongs_to(&lane_), "the epoch of the log has ended");
  if (!is_indexed_ || is_frozen() || !lane_.queue) return true;
  const auto is_retained = [&](StreamTime ts) {
    if (limits.retention == Duration(0)) return true;
    const WallMillis time =
        world_.delivery.time().now_for(static_cast<WallMillis>(ts / stream_time(1)), now.wall);
    return ts >= stream_time(time - limits.retention.count());
  };
  const auto exceeds = [](std::uint64_t value, std::uint64_t limit) { return limit != 0 && value > limit; };
  const StreamTime before = trimmed_until_;
  std::size_t left = world_.config.paging.bulk.messages;
  for (; left != 0 && !index_.empty(); --left) {
    const StreamIndex::Location first = index_.front();
    const std::uint64_t bytes = bytes_in(lane_);
    if (is_retained(first.ts) && !exceeds(lane_.queue->size(), limits.messages_max) &&
        !exceeds(bytes, limits.bytes_max)) {
      if (bytes <= space) break;
      ++totals_.trimmed;
    }
    erase(first.row);
    index_.pop_front();
    trimmed_until_ = std::max(trimmed_until_, first.ts);
  }
  // Once the last record of an epoch is gone, only the head can tell the next owner of it.
  const auto has_ended = [&](const auto& one) {
    return before < one.second.assigned && one.second.assigned <= trimmed_until_;
  };
  if (std::ranges::any_of(indexed_, has_ended)) world_.journal.change_head(lane_);
  return left != 0;
}

// ---------------------------------------------------------------- indexing

std::vector<RowNumber> StreamLog::rows_to_index() {
  MESHMQ_ASSERT(belongs_to(&lane_), "the epoch of the log has ended");
  if (is_indexed_ || is_frozen()) return {};
  const BacklogView backlog(world_.journal, lane_, nullptr);
  std::vector<RowNumber> rows;
  for (const BacklogEntry& entry : backlog.waiting_between(
           scanned_row_, last_row_to_scan_.value_or(UINT64_MAX), world_.config.paging.bulk))
    rows.push_back(entry.row);
  is_indexed_ = rows.empty();
  return rows;
}

void StreamLog::index_rows(const std::vector<StoredMessage>& rows) {
  MESHMQ_ASSERT(belongs_to(&lane_) && !is_indexed_, "the rows must come from rows_to_index() of this log");
  if (is_frozen()) return;
  for (const StoredMessage& stored : rows) {
    const Outgoing& found = stored.outgoing;
    scanned_row_ = found.row;
    if (!found.message) {
      if (erase(found.row)) count_discard(world_.metrics, Discard::unreadable);
    } else if (const auto stamp = stamp_of_record(*found.message); !stamp) {
      ++recovered_.ts;
      if (erase(found.row)) stamp_and_store(found, recovered_);
    } else if (stamp->ts > indexed_[stamp->epoch].stamped) {
      add_to_index(*found.message, *stamp, found.row);
    } else if (stamp->epoch != epoch_ && stamp->epoch != recovered_.epoch) {
      erase(found.row);  // a merge has added it before its original was indexed
    }
  }
}

// ---------------------------------------------------------------- reading

bool StreamLog::descends_from(const StreamPosition& position) const {
  MESHMQ_ASSERT(is_indexed_, "a log is read only after it is indexed");
  const auto known = state_.epochs.find(position.tip.epoch);
  return position.revision == state_.revision &&
         position.tip.ts <= (known == state_.epochs.end() ? 0 : known->second);
}

bool StreamLog::continues(const StreamPosition& position) const {
  if (descends_from(position) || position.after == position.start) return true;
  // A reader from `latest` that has seen only an empty lane would get the whole history.
  if (position.after == 0 || position.after > newest_) return false;
  return index_.checksum(position.checked_from(), position.after) == position.checksum;
}

void StreamLog::set_caching(bool on) {
  is_caching_ = on;
  if (on) return;
  cache_.clear();
  cache_bytes_ = 0;
}

void StreamLog::cache(StreamMessage record) {
  for (; world_.config.paging.read.reached_by(cache_.size(), cache_bytes_); cache_.pop_front())
    cache_bytes_ -= cache_.front().message->footprint();
  cache_bytes_ += record.message->footprint();
  cache_.push_back(std::move(record));
}

mqtt::MessagePtr StreamLog::cached(StreamTime ts) const {
  const auto it = std::ranges::lower_bound(cache_, ts, {}, &StreamMessage::ts);
  return it != cache_.end() && it->ts == ts ? it->message : mqtt::MessagePtr();
}

}  // namespace meshmq::broker
