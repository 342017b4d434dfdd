#include "node/segments/row_index.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::node::segments {

std::vector<RowIndex::Entry>::iterator RowIndex::Block::position(std::uint64_t offset) {
  if (entries.empty() || entries.back().offset() < offset) return entries.end();
  // A worker's rows are evenly spaced, so this guess often saves the cache misses of a search.
  const auto guess = entries.begin() + static_cast<std::ptrdiff_t>(offset * entries.size() / block_rows);
  if (guess->offset() == offset) return guess;
  return std::ranges::partition_point(entries,
                                      [offset](const Entry& entry) { return entry.offset() < offset; });
}

/// The rows of a segment come one after another.
RowIndex::Entry RowIndex::Block::encode(std::uint64_t row, Place where) {
  if (segments.empty() || segments.back() != where.segment) segments.push_back(where.segment);
  return Entry::of(row, segments.size() - 1, where);
}

void RowIndex::Block::drop_unused_segments() {
  const Block old{{}, std::exchange(segments, {})};
  for (Entry& entry : entries) {
    if (entry.is_live()) entry = encode(entry.offset(), old.place(entry));
  }
}

RowIndex::Block* RowIndex::block_of(std::uint64_t row) {
  if (last_ == nullptr || last_->first != row / block_rows) {
    const auto it = blocks_.find(row / block_rows);
    if (it == blocks_.end()) return nullptr;
    last_ = &*it;
  }
  return &last_->second;
}

RowIndex::Entry* RowIndex::entry_of(std::uint64_t row) {
  Block* block = block_of(row);
  if (block == nullptr) return nullptr;
  const auto it = block->position(row % block_rows);
  return it != block->entries.end() && it->offset() == row % block_rows && it->is_live() ? &*it : nullptr;
}

std::optional<Place> RowIndex::find(std::uint64_t row) {
  const Entry* entry = entry_of(row);
  return entry == nullptr ? std::nullopt : std::optional(last_->second.place(*entry));
}

std::optional<Place> RowIndex::put(std::uint64_t row, Place place) {
  Block* known = block_of(row);
  Block& block = known != nullptr ? *known : blocks_[row / block_rows];
  auto it = block.position(row % block_rows);
  if (it == block.entries.end() || it->offset() != row % block_rows) it = block.entries.insert(it, Entry{});
  const Entry entry = std::exchange(*it, {});
  const std::optional<Place> old = entry.is_live() ? std::optional(block.place(entry)) : std::nullopt;
  if (block.segments.size() == block_rows) block.drop_unused_segments();
  *it = block.encode(row, place);
  if (!old) ++block.live;
  return old;
}

std::optional<Place> RowIndex::take(std::uint64_t row) {
  Entry* entry = entry_of(row);
  if (entry == nullptr) return std::nullopt;
  Block& block = last_->second;
  const Place place = block.place(*entry);
  *entry = Entry::of(row, 0, {});
  if (--block.live == 0) {
    last_ = nullptr;
    blocks_.erase(row / block_rows);
  } else if (4 * block.live < block.entries.size()) {
    std::erase_if(block.entries, [](const Entry& one) { return !one.is_live(); });
    block.entries.shrink_to_fit();
    block.drop_unused_segments();
  }
  return place;
}

}  // namespace meshmq::node::segments
