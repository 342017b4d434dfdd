#include "base/packed_map.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <new>
#include <string>

#include "base/assert.hpp"
#include "base/block_cache.hpp"
#include "base/hash.hpp"

namespace meshmq {

namespace {

// Limits below are averages over all buckets.
constexpr std::size_t bucket_rows_min = 2;
constexpr std::size_t bucket_rows_max = 4;

/// About as many cache misses as a core can have outstanding.
constexpr std::size_t buckets_prefetched = 16;

/// Reading a block's size would be the very cache miss that is to be avoided. Inlined, because GCC may drop
/// calls of a function that only prefetches.
[[gnu::always_inline]] inline void prefetch_block(const void* block) {
  if (block == nullptr) return;
  constexpr std::size_t line_bytes = 64;
  const char* begin = static_cast<const char*>(block);
  __builtin_prefetch(begin);
  __builtin_prefetch(begin + line_bytes);
  __builtin_prefetch(begin + 2 * line_bytes);
}

struct RowHead {
  std::uint32_t key_bytes : 8;
  std::uint32_t tag : 6;  ///< spares nearly all comparisons with other keys
  std::uint32_t value_bytes : 18;
};

struct PackedRow {
  std::uint32_t tag = 0;
  std::string_view key{};
  std::string_view value{};
  std::string_view whole{};
};

std::uint32_t tag_of(std::uint64_t hash) {
  return static_cast<std::uint32_t>(hash >> 58);
}

inline PackedRow take_row(std::string_view& rows) {
  RowHead head{};
  std::memcpy(&head, rows.data(), sizeof head);
  const std::string_view whole(rows.data(), sizeof head + head.key_bytes + head.value_bytes);
  const char* key = rows.data() + sizeof head;
  rows.remove_prefix(whole.size());
  return {head.tag, {key, head.key_bytes}, {key + head.key_bytes, head.value_bytes}, whole};
}

/// A row that is missing is an empty one at the end.
inline PackedRow find_row(std::string_view rows, std::string_view key, std::uint32_t tag) {
  while (!rows.empty()) {
    const PackedRow row = take_row(rows);
    if (row.tag == tag && row.key == key) return row;
  }
  return {.whole = rows};
}

bool consists_of(std::string_view rows, std::initializer_list<std::string_view> parts) {
  for (const std::string_view part : parts) {
    if (!rows.starts_with(part)) return false;
    rows.remove_prefix(part.size());
  }
  return rows.empty();
}

/// The bucket that has the rows of this one as long as this one does not exist.
std::size_t parent_bucket(std::size_t bucket) {
  return bucket - std::bit_floor(bucket);
}

}  // namespace

void PackedMap::Block::release() {
  if (--owners == 0) BlockCache::release(this, sizeof(Block) + bytes);
}

inline std::size_t PackedMap::bucket_of(std::uint64_t hash) const {
  const std::size_t half = std::bit_floor(buckets_.size());
  const std::size_t bucket = hash & (2 * half - 1);
  return bucket < buckets_.size() ? bucket : bucket - half;
}

inline std::string_view PackedMap::rows_of(std::size_t bucket) const {
  const Block* block = buckets_[bucket].get();
  if (block == nullptr) return {};
  return {reinterpret_cast<const char*>(block + 1), block->bytes};
}

std::string_view PackedMap::find(std::string_view key) const {
  if (size_ == 0) return {};
  const std::uint64_t hash = hash_bytes(key, seed_);
  return find_row(rows_of(bucket_of(hash)), key, tag_of(hash)).value;
}

void PackedMap::prefetch_rows(std::span<const std::string_view> keys) const {
  std::array<std::size_t, buckets_prefetched> wanted{};
  while (size_ != 0 && !keys.empty()) {
    const std::size_t count = std::min(keys.size(), wanted.size());
    for (std::size_t i = 0; i < count; ++i) {
      wanted[i] = bucket_of(hash_bytes(keys[i], seed_));
      __builtin_prefetch(&buckets_[wanted[i]]);
    }
    for (const std::size_t bucket : std::span(wanted).first(count)) {
      prefetch_block(buckets_[bucket].get());
      if (twin_ != nullptr && bucket < twin_->buckets_.size()) prefetch_block(twin_->buckets_[bucket].get());
    }
    keys = keys.subspan(count);
  }
}

void PackedMap::for_each(const std::function<void(std::string_view, std::string_view)>& visit) const {
  for (std::size_t bucket = 0; bucket < buckets_.size(); ++bucket) {
    if (const std::size_t ahead = bucket + buckets_prefetched; ahead < buckets_.size())
      prefetch_block(buckets_[ahead].get());
    for (std::string_view rows = rows_of(bucket); !rows.empty();) {
      const PackedRow row = take_row(rows);
      visit(row.key, row.value);
    }
  }
}

bool PackedMap::scan(Position& at, Budget& budget, const Visit& visit) const {
  if (at.modulus == 0) at.modulus = std::bit_floor(buckets_.size());
  const bool has_shrunk = buckets_.size() < at.modulus;
  for (; at.next < at.modulus && !budget.exhausted(); ++at.next) {
    budget.spend(1);
    for (std::size_t bucket = bucket_of(at.next); bucket < buckets_.size(); bucket += at.modulus) {
      if (const std::size_t ahead = bucket + buckets_prefetched; ahead < buckets_.size())
        prefetch_block(buckets_[ahead].get());
      for (std::string_view rows = rows_of(bucket); !rows.empty();) {
        const PackedRow row = take_row(rows);
        budget.spend(1, row.whole.size());
        if (!has_shrunk || hash_bytes(row.key, seed_) % at.modulus == at.next) visit(row.key, row.value);
      }
    }
  }
  return at.next == at.modulus;
}

void PackedMap::set(std::string_view key, std::string_view value) {
  MESHMQ_ASSERT(key.size() <= key_bytes_max && value.size() <= value_bytes_max, "a row is too long to pack");
  const std::uint64_t hash = hash_bytes(key, seed_);
  const std::size_t bucket = bucket_of(hash);
  const std::string_view rows = rows_of(bucket);
  const PackedRow old = find_row(rows, key, tag_of(hash));
  if (old.value == value) return;
  const std::string_view before(rows.data(), old.whole.data());
  const std::string_view behind = rows.substr(before.size() + old.whole.size());
  if (value.empty()) {
    replace(bucket, {before, behind});
    if (--size_ < bucket_rows_min * buckets_.size() && buckets_.size() > 1) remove_bucket();
    return;
  }
  const RowHead head{static_cast<std::uint32_t>(key.size()), tag_of(hash),
                     static_cast<std::uint32_t>(value.size())};
  replace(bucket, {before, as_packed(head), key, value, behind});
  if (old.whole.empty() && ++size_ > bucket_rows_max * buckets_.size()) add_bucket();
}

/// `parts` may lie in the block that is replaced.
void PackedMap::replace(std::size_t bucket, std::initializer_list<std::string_view> parts) {
  if (twin_ != nullptr && bucket < twin_->buckets_.size() && consists_of(twin_->rows_of(bucket), parts)) {
    buckets_[bucket] = twin_->buckets_[bucket];
    return;
  }
  std::uint32_t bytes = 0;
  for (const std::string_view part : parts) bytes += static_cast<std::uint32_t>(part.size());
  auto* block = new (BlockCache::allocate(sizeof(Block) + bytes)) Block{1, bytes};
  char* end = reinterpret_cast<char*>(block + 1);
  for (const std::string_view part : parts) end = std::copy(part.begin(), part.end(), end);
  buckets_[bucket] = IntrusivePtr<Block>::adopt(block);
}

void PackedMap::add_bucket() {
  const std::size_t added = buckets_.size();
  buckets_.emplace_back();
  prefetch_block(buckets_[parent_bucket(added + 1)].get());  // the next one to be split
  std::string_view rows = rows_of(parent_bucket(added));
  std::string staying;
  std::string moving;
  staying.reserve(rows.size());
  moving.reserve(rows.size());
  while (!rows.empty()) {
    const PackedRow row = take_row(rows);
    (bucket_of(hash_bytes(row.key, seed_)) == added ? moving : staying) += row.whole;
  }
  replace(parent_bucket(added), {staying});
  replace(added, {moving});
}

void PackedMap::remove_bucket() {
  const std::size_t last = buckets_.size() - 1;
  replace(parent_bucket(last), {rows_of(parent_bucket(last)), rows_of(last)});
  buckets_.pop_back();
  if (buckets_.size() < buckets_.capacity() / 4) buckets_.shrink_to_fit();
}

}  // namespace meshmq
