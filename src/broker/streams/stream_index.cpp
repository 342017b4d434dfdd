#include "broker/streams/stream_index.hpp"

#include <algorithm>
#include <bit>
#include <span>

#include "base/hash.hpp"

namespace meshmq::broker {

StreamIndex::StreamIndex(std::string_view stream_filter) : fixed_bytes_(stream_filter.find_first_of("+#")) {}

std::size_t StreamIndex::memory() const {
  constexpr std::size_t node_bytes = 144;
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

std::uint64_t StreamIndex::Block::checksum_of(StreamTime base, const Entry& entry) const {
  return hash_mix(base + entry.offset, sources[entry.source].origin);
}

bool StreamIndex::Block::has_room_for(Source source) const {
  return entries.size() < block_entries &&
         (sources.size() < 1U << source_bits || std::ranges::count(sources, source) != 0);
}

void StreamIndex::Block::insert(StreamTime base, std::vector<Entry>::iterator at, Entry entry,
                                Source source) {
  const auto known = std::ranges::find(sources, source);
  entry.source = static_cast<std::uint8_t>(known - sources.begin());
  if (known == sources.end()) sources.push_back(source);
  entries.insert(at, entry);
  checksum += checksum_of(base, entry);
}

StreamTime StreamIndex::insert(Location at, std::string_view topic, std::size_t bytes, std::uint64_t origin) {
  const Entry entry{0, static_cast<std::uint32_t>(at.row % (1U << row_bits)), 0, signature_of(topic).hashes,
                    static_cast<std::uint32_t>(std::bit_width(bytes))};
  // A displaced message gets another origin, so that it cannot pass for its successor.
  for (Source source{at.row - entry.row_low, origin}; !try_insert(at.ts, entry, source); ++source.origin)
    ++at.ts;
  return at.ts;
}

bool StreamIndex::try_insert(StreamTime ts, Entry entry, Source source) {
  auto it = !empty() && blocks_.rbegin()->first <= ts ? blocks_.end() : blocks_.upper_bound(ts);
  if (it != blocks_.begin()) {
    --it;
    std::vector<Entry>& entries = it->second.entries;
    const StreamTime offset = ts - it->first;
    const auto later =
        entries.back().offset < offset
            ? entries.end()
            : std::ranges::lower_bound(entries, offset, {},
                                       [](const Entry& one) -> StreamTime { return one.offset; });
    if (later != entries.end() && later->offset == offset) return false;
    if (offset >> offset_bits == 0 && it->second.has_room_for(source)) {
      entry.offset = static_cast<std::uint32_t>(offset);
      it->second.insert(it->first, later, entry, source);
      return true;
    }
    split(it, later);
  }
  Block& block = blocks_[ts];
  block.insert(ts, block.entries.end(), entry, source);
  return true;
}

void StreamIndex::split(Blocks::iterator block, std::vector<Entry>::iterator from) {
  std::vector<Entry>& entries = block->second.entries;
  if (from != entries.end()) {
    const StreamTime base = block->first + from->offset;
    Block& tail = blocks_[base];
    tail.entries.reserve(static_cast<std::size_t>(entries.end() - from));
    for (Entry entry : std::span(from, entries.end())) {
      entry.offset -= from->offset;
      tail.insert(base, tail.entries.end(), entry, block->second.sources[entry.source]);
    }
    block->second.checksum -= tail.checksum;
    entries.erase(from, entries.end());
  }
  entries.shrink_to_fit();
  if (entries.empty()) blocks_.erase(block);
}

StreamIndex::Location StreamIndex::front() const {
  const auto& [base, block] = *blocks_.begin();
  return {base + block.entries.front().offset, block.row_of(block.entries.front())};
}

void StreamIndex::pop_front() {
  auto& [base, block] = *blocks_.begin();
  block.checksum -= block.checksum_of(base, block.entries.front());
  block.entries.erase(block.entries.begin());
  if (block.entries.empty()) blocks_.erase(blocks_.begin());
}

std::uint64_t StreamIndex::checksum(StreamTime after, StreamTime until) const {
  std::uint64_t sum = 0;
  auto it = blocks_.upper_bound(after);
  if (it != blocks_.begin()) --it;
  for (; it != blocks_.end() && it->first <= until; ++it) {
    const auto& [base, block] = *it;
    if (after < base && base + block.entries.back().offset <= until) {
      sum += block.checksum;
      continue;
    }
    for (const Entry& entry : block.entries) {
      if (after < base + entry.offset && base + entry.offset <= until) sum += block.checksum_of(base, entry);
    }
  }
  return sum;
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
        selection.found.push_back({ts, it->second.row_of(entry)});
        selection.bytes += std::size_t{1} << entry.size_log2;
      }
      selection.reached = ts;
    }
  }
  selection.reached = std::max(after, until);
  return selection;
}

}  // namespace meshmq::broker
