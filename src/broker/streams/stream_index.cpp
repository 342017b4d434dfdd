#include "broker/streams/stream_index.hpp"

#include <algorithm>
#include <bit>

#include "base/hash.hpp"

namespace meshmq::broker {

StreamIndex::StreamIndex(std::string_view stream_filter) : fixed_bytes_(stream_filter.find_first_of("+#")) {}

std::size_t StreamIndex::memory() const {
  constexpr std::size_t node_bytes = 96;
  std::size_t bytes = 0;
  for (const auto& [base, block] : blocks_) bytes += node_bytes + block.entries.capacity() * sizeof(Entry);
  return bytes;
}

StreamIndex::Signature StreamIndex::signature_of(std::string_view filter) const {
  constexpr std::uint32_t one_hash = (1U << hash_bits) - 1;
  Signature signature;
  filter.remove_prefix(std::min(fixed_bytes_, filter.size()));
  for (unsigned i = 0; i < 3 && filter != "#"; ++i) {
    const std::string_view part = i == 2 ? filter : filter.substr(0, filter.find('/'));
    filter.remove_prefix(std::min(part.size() + 1, filter.size()));
    if (std::ranges::any_of(part, [](char c) { return c == '+' || c == '#'; })) continue;
    if (!part.empty())
      signature.hashes |= static_cast<std::uint32_t>(hash_bytes(part) & one_hash) << (i * hash_bits);
    signature.mask |= one_hash << (i * hash_bits);
  }
  return signature;
}

StreamTime StreamIndex::insert(Location at, std::string_view topic, std::size_t bytes) {
  const Entry entry{0, static_cast<std::uint32_t>(at.row), signature_of(topic).hashes,
                    static_cast<std::uint32_t>(std::bit_width(bytes))};
  while (!try_insert(at, entry)) ++at.ts;
  return at.ts;
}

bool StreamIndex::try_insert(Location at, Entry entry) {
  const RowNumber row_high = at.row - entry.row_low;
  auto it = !empty() && blocks_.rbegin()->first <= at.ts ? blocks_.end() : blocks_.upper_bound(at.ts);
  if (it != blocks_.begin()) {
    --it;
    std::vector<Entry>& entries = it->second.entries;
    const StreamTime offset = at.ts - it->first;
    const auto later = entries.back().offset < offset
                           ? entries.end()
                           : std::ranges::lower_bound(entries, offset, {}, &Entry::offset);
    if (later != entries.end() && later->offset == offset) return false;
    if (offset <= UINT32_MAX && it->second.row_high == row_high && entries.size() < block_entries) {
      entry.offset = static_cast<std::uint32_t>(offset);
      entries.insert(later, entry);
      return true;
    }
    split(it, later);
  }
  blocks_.emplace(at.ts, Block{row_high, {entry}});
  return true;
}

void StreamIndex::split(Blocks::iterator block, std::vector<Entry>::iterator from) {
  std::vector<Entry>& entries = block->second.entries;
  if (from != entries.end()) {
    Block tail{block->second.row_high, {from, entries.end()}};
    for (Entry& entry : tail.entries) entry.offset -= from->offset;
    blocks_.emplace(block->first + from->offset, std::move(tail));
    entries.erase(from, entries.end());
  }
  entries.shrink_to_fit();
  if (entries.empty()) blocks_.erase(block);
}

StreamIndex::Location StreamIndex::front() const {
  const auto& [base, block] = *blocks_.begin();
  return {base + block.entries.front().offset, block.row_high + block.entries.front().row_low};
}

void StreamIndex::pop_front() {
  std::vector<Entry>& entries = blocks_.begin()->second.entries;
  entries.erase(entries.begin());
  if (entries.empty()) blocks_.erase(blocks_.begin());
}

StreamIndex::Selection StreamIndex::select(std::string_view filter, StreamTime after, StreamTime until,
                                           PageSize size) const {
  const Signature wanted = signature_of(filter);
  Selection selection{.reached = after};
  auto it = blocks_.upper_bound(after);
  if (it != blocks_.begin()) --it;
  for (std::size_t examined = 0; it != blocks_.end() && it->first <= until; ++it) {
    if (examined >= examined_max) return selection;
    examined += it->second.entries.size();
    for (const Entry& entry : it->second.entries) {
      const StreamTime ts = it->first + entry.offset;
      if (ts <= after || ts > until) continue;
      if ((entry.hashes & wanted.mask) == wanted.hashes) {
        if (size.reached_by(selection.found.size(), selection.bytes)) return selection;
        selection.found.push_back({ts, it->second.row_high + entry.row_low});
        selection.bytes += std::size_t{1} << entry.size_log2;
      }
      selection.reached = ts;
    }
  }
  selection.reached = std::max(after, until);
  return selection;
}

}  // namespace meshmq::broker
