#include "broker/session/paged_index.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/assert.hpp"
#include "base/bytes.hpp"

namespace meshmq::broker {

namespace {

// An entry is: varint row - base, varint (bytes << 4 | flags), then the fields that the flags name.
constexpr std::uint64_t entry_qos = 3;
constexpr std::uint64_t entry_expires = 4;
constexpr std::uint64_t entry_labelled = 8;
constexpr unsigned entry_flag_bits = 4;

std::uint64_t zigzag(std::int64_t value) {
  return value < 0 ? 2 * static_cast<std::uint64_t>(-value) - 1 : 2 * static_cast<std::uint64_t>(value);
}

std::int64_t unzigzag(std::uint64_t value) {
  const auto half = static_cast<std::int64_t>((value + 1) / 2);
  return value % 2 == 0 ? half : -half;
}

}  // namespace

// ---------------------------------------------------------------- encoding

std::string PagedIndex::encode(Chunks::value_type& chunk, const QueueEntry& entry) {
  const bool expires = entry.expires_at != never_expires;
  const bool labelled = !entry.group.empty() || !entry.topic.empty();
  std::string packed;
  ByteWriter w(packed);
  w.varint(entry.row - chunk.first);
  w.varint(std::uint64_t{entry.bytes} << entry_flag_bits | static_cast<std::uint64_t>(entry.qos) |
           (expires ? entry_expires : 0) | (labelled ? entry_labelled : 0));
  if (expires) {
    WallMillis& base = chunk.second.expiry_base;
    if (base == never_expires) base = entry.expires_at;
    w.varint(zigzag(entry.expires_at - base));
  }
  if (labelled) {
    const auto [label, is_new] =
        label_numbers_.try_emplace({std::string(entry.group), std::string(entry.topic)}, labels_.size());
    if (is_new) labels_.push_back(&label->first);
    w.varint(label->second);
  }
  return packed;
}

QueueEntry PagedIndex::decode(const Chunks::value_type& chunk, std::size_t& offset) const {
  const std::string_view packed = chunk.second.packed;
  ByteReader r(packed.substr(offset));
  QueueEntry entry;
  entry.row = chunk.first + r.varint();
  const std::uint64_t word = r.varint();
  entry.bytes = word >> entry_flag_bits;
  entry.qos = static_cast<mqtt::QoS>(word & entry_qos);
  if ((word & entry_expires) != 0) entry.expires_at = chunk.second.expiry_base + unzigzag(r.varint());
  if ((word & entry_labelled) != 0) {
    const auto& [group, topic] = *labels_[r.varint()];
    entry.group = group;
    entry.topic = topic;
  }
  offset = packed.size() - r.rest().size();
  return entry;
}

// ---------------------------------------------------------------- inserting

PagedIndex::Chunks::iterator PagedIndex::chunk_for(RowNumber row) {
  const auto next = chunks_.upper_bound(row);
  if (next != chunks_.begin()) {
    Chunk& chunk = std::prev(next)->second;
    if (row <= chunk.last_row || chunk.count < chunk_entries) return std::prev(next);
    chunk.packed.shrink_to_fit();
  }
  return chunks_.emplace_hint(next, row, Chunk());
}

void PagedIndex::insert(const QueueEntry& entry) {
  const auto it = chunk_for(entry.row);
  Chunk& chunk = it->second;
  std::size_t at = entry.row >= chunk.last_row ? chunk.packed.size() : 0;
  for (std::size_t end = at; at < chunk.packed.size() && decode(*it, end).row < entry.row;) at = end;
  chunk.packed.insert(at, encode(*it, entry));
  chunk.last_row = std::max(chunk.last_row, entry.row);
  chunk.earliest_expiry = std::min(chunk.earliest_expiry, entry.expires_at);
  ++chunk.count;
  ++size_;
  if (entry.is_redispatchable()) ++chunk.redispatchable_count;
  if (entry.qos != mqtt::QoS::at_most_once) return;
  ++chunk.qos0_count;
  ++qos0_count_;
  qos0_from_ = std::min(qos0_from_, it->first);
}

// ---------------------------------------------------------------- reading

WallMillis PagedIndex::earliest_expiry() const {
  WallMillis earliest = never_expires;
  for (const auto& [base, chunk] : chunks_) earliest = std::min(earliest, chunk.earliest_expiry);
  return earliest;
}

RowNumber PagedIndex::first_row() const {
  MESHMQ_ASSERT(!empty(), "an empty index has no first row");
  std::size_t offset = 0;
  return decode(*chunks_.begin(), offset).row;
}

std::size_t PagedIndex::memory() const {
  constexpr std::size_t node_overhead = 48;
  std::size_t bytes = 0;
  for (const auto& chunk : chunks_) bytes += sizeof(chunk) + node_overhead + chunk.second.packed.capacity();
  return bytes;
}

bool PagedIndex::scan(const Chunks::value_type& chunk, const Visit& visit) const {
  for (std::size_t offset = 0; offset < chunk.second.packed.size();) {
    if (!visit(decode(chunk, offset))) return false;
  }
  return true;
}

void PagedIndex::scan(RowNumber after, const Visit& visit) const {
  const Visit later = [&](const QueueEntry& entry) { return entry.row <= after || visit(entry); };
  auto it = chunks_.upper_bound(after);
  if (it != chunks_.begin()) --it;
  while (it != chunks_.end() && scan(*it, later)) ++it;
}

void PagedIndex::scan_from(std::size_t offset, const Visit& visit) const {
  auto it = chunks_.begin();
  for (; it != chunks_.end() && it->second.count <= offset; ++it) offset -= it->second.count;
  std::size_t seen = 0;
  const Visit later = [&](const QueueEntry& entry) { return seen++ < offset || visit(entry); };
  while (it != chunks_.end() && scan(*it, later)) ++it;
}

void PagedIndex::scan_redispatchable(const Visit& visit) const {
  const Visit shared = [&](const QueueEntry& entry) { return !entry.is_redispatchable() || visit(entry); };
  for (const auto& chunk : chunks_) {
    if (chunk.second.redispatchable_count != 0 && !scan(chunk, shared)) return;
  }
}

// ---------------------------------------------------------------- removing

void PagedIndex::count_out(Chunk& chunk, const QueueEntry& entry) {
  --chunk.count;
  --size_;
  if (entry.is_redispatchable()) --chunk.redispatchable_count;
  if (entry.qos != mqtt::QoS::at_most_once) return;
  --chunk.qos0_count;
  --qos0_count_;
}

std::optional<QueueEntry> PagedIndex::take_one(Chunks::iterator it, const Visit& wanted) {
  Chunk& chunk = it->second;
  for (std::size_t end = 0; end < chunk.packed.size();) {
    const std::size_t begin = end;
    const QueueEntry entry = decode(*it, end);
    if (!wanted(entry)) continue;
    chunk.packed.erase(begin, end - begin);
    count_out(chunk, entry);
    if (chunk.count == 0) chunks_.erase(it);
    return entry;
  }
  return std::nullopt;
}

QueueEntry PagedIndex::take_first() {
  MESHMQ_ASSERT(!empty(), "nothing to take from an empty index");
  return take_one(chunks_.begin(), [](const QueueEntry&) { return true; }).value();
}

QueueEntry PagedIndex::take_qos0() {
  const auto it = std::find_if(chunks_.lower_bound(qos0_from_), chunks_.end(),
                               [](const auto& chunk) { return chunk.second.qos0_count != 0; });
  MESHMQ_ASSERT(it != chunks_.end(), "the index has no QoS 0 entry");
  qos0_from_ = it->first;
  return take_one(it, [](const QueueEntry& entry) { return entry.qos == mqtt::QoS::at_most_once; }).value();
}

std::optional<QueueEntry> PagedIndex::take(RowNumber row) {
  const auto next = chunks_.upper_bound(row);
  if (next == chunks_.begin()) return std::nullopt;
  return take_one(std::prev(next), [row](const QueueEntry& entry) { return entry.row == row; });
}

std::vector<QueueEntry> PagedIndex::take_expired(WallMillis now, std::size_t limit) {
  std::vector<QueueEntry> expired;
  for (auto it = chunks_.begin(); it != chunks_.end() && expired.size() < limit;) {
    Chunk& chunk = it->second;
    if (chunk.earliest_expiry <= now) {
      std::string kept;
      chunk.earliest_expiry = never_expires;
      for (std::size_t end = 0; end < chunk.packed.size();) {
        const std::size_t begin = end;
        const QueueEntry entry = decode(*it, end);
        if (entry.expires_at <= now && expired.size() < limit) {
          count_out(chunk, expired.emplace_back(entry));
        } else {
          kept.append(chunk.packed, begin, end - begin);
          chunk.earliest_expiry = std::min(chunk.earliest_expiry, entry.expires_at);
        }
      }
      chunk.packed = std::move(kept);
    }
    it = chunk.count == 0 ? chunks_.erase(it) : std::next(it);
  }
  return expired;
}

}  // namespace meshmq::broker
