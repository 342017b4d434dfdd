#include "node/replication/journal_tail.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::node {

void JournalTail::reset(const LogPosition& position) {
  base_ = position;
  batches_.clear();
  bytes_ = 0;
}

void JournalTail::append(const LogPosition& position, std::string rows, TimePoint now) {
  batches_.push_back({position, std::move(rows), now});
  bytes_ += batches_.back().memory();
}

void JournalTail::trim(std::size_t bytes_max, TimePoint oldest) {
  for (; !batches_.empty() && (bytes_ > bytes_max || batches_.front().at < oldest); batches_.pop_front()) {
    base_ = batches_.front().position;
    bytes_ -= batches_.front().memory();
  }
}

std::optional<std::size_t> JournalTail::index_after(const LogPosition& position) const {
  if (position.term == 0) return std::nullopt;
  if (position == base_) return 0;
  const auto it = std::ranges::partition_point(
      batches_, [&](const Batch& batch) { return batch.position.batch < position.batch; });
  if (it == batches_.end() || it->position != position) return std::nullopt;
  return static_cast<std::size_t>(it - batches_.begin()) + 1;
}

std::optional<JournalTail::Span> JournalTail::after(const LogPosition& position, std::size_t bytes) const {
  const std::optional<std::size_t> first = index_after(position);
  if (!first) return std::nullopt;
  Span span{{}, position};
  for (std::size_t i = *first; i < batches_.size() && span.rows.size() < bytes; ++i) {
    span.rows += batches_[i].rows;
    span.end = batches_[i].position;
  }
  return span;
}

}  // namespace meshmq::node
