#include "cluster/replication/deferred_rows.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace meshmq::cluster {

std::size_t DeferredRows::filter(wire::Append& frame, std::uint64_t pulled) {
  const std::size_t room = flow_->room(node_, Flow::rows);
  std::size_t admitted = 0;
  for (std::size_t i = 0; i < frame.entries.size(); ++i) {
    LogEntry& entry = frame.entries[i];
    if (entry.table != LogEntry::Table::shared) continue;
    const std::size_t bytes = OriginLog::size_of(entry);
    if (first_unsent() == none && bytes <= room - admitted) {
      admitted += bytes;
      continue;
    }
    const std::uint64_t number = frame.first_seq + i;
    number <= pulled ? skip_through(number) : defer(number, bytes);
    // Without a stamp, the entry only advances the receiver's position.
    entry = {.table = LogEntry::Table::shared, .key = {}, .value = {}};
  }
  return admitted;
}

void DeferredRows::clear() {
  doubt_unconfirmed();
  next_ = none;
  bytes_ = 0;
  parts_.clear();
}

/// A repeated SyncRequest can defer an entry again.
void DeferredRows::defer(std::uint64_t entry, std::size_t bytes) {
  next_ = std::min(next_, entry);
  last_ = std::max(last_, entry);
  bytes_ += bytes;
}

wire::SharedPart DeferredRows::read_part(const OriginLog& log) {
  MESHMQ_ASSERT(log.holds_after(next_ - 1), "deferred rows are in the log");
  const std::size_t bytes_max = std::min(flow_->limit(node_), FlowControl::piece_bytes_max);
  wire::SharedPart part;
  std::size_t bytes = 0;
  for (; next_ <= last_ && bytes < bytes_max; ++next_) {
    const LogEntry entry = log.at(next_);
    if (entry.table != LogEntry::Table::shared) continue;
    bytes += OriginLog::size_of(entry);
    ByteReader r(entry.value);
    const RowStamp stamp = wire::read_row_stamp(r);
    part.rows.push_back({entry.key, stamp, std::string(r.rest())});
  }
  bytes_ = next_ > last_ ? 0 : bytes_ - std::min(bytes_, bytes);
  if (next_ > last_) next_ = none;
  return part;
}

std::size_t DeferredRows::send(const OriginLog& log) {
  while (!parts_.empty() && flow_->has_arrived(node_, parts_.front().ticket)) parts_.pop_front();
  std::size_t bytes = 0;
  while (next_ != none && !flow_->is_queued(node_, Flow::rows)) {
    const std::uint64_t first = next_;
    std::string frame = wire::encode(read_part(log));
    bytes += frame.size();
    parts_.push_back({first, flow_->send(node_, Flow::rows, std::move(frame))});
  }
  return bytes;
}

std::uint64_t DeferredRows::first_unsent() const {
  const bool is_queued = !parts_.empty() && !flow_->has_left(node_, parts_.back().ticket);
  return is_queued ? std::min(parts_.back().first, next_) : next_;
}

std::uint64_t DeferredRows::first_unconfirmed() const {
  return parts_.empty() ? next_ : std::min(parts_.front().first, next_);
}

}  // namespace meshmq::cluster
