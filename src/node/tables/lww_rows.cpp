#include "node/tables/lww_rows.hpp"

#include "base/bytes.hpp"

#include "cluster/contract/backdated_time.hpp"

namespace meshmq::node {

void LwwRows::count(const Rows::value_type& item) {
  const auto& [key, row] = item;
  const std::uint64_t digest = cluster::row_digest(key, row.stamp);
  sum_ ^= digest;
  if (row.value.empty()) return;
  digests_[cluster::bucket_of(key)] ^= digest;
  const auto end = expires_at ? expires_at(row.value) : std::nullopt;
  if (end && expiring_.erase({*end, key}) == 0) expiring_.emplace(*end, key);
}

bool LwwRows::apply(std::string_view key, cluster::RowStamp stamp, std::string_view value) {
  auto it = rows_.find(key);
  if (it == rows_.end()) {
    it = rows_.emplace(std::string(key), Row{}).first;
  } else if (stamp <= it->second.stamp) {
    return false;
  } else {
    count(*it);
    if (it->second.value.empty()) tombstones_.remove(it->second.stamp, it->first);
    if (on_replace && !it->second.value.empty() && !value.empty()) on_replace(key, it->second.value, value);
  }
  if (on_add && it->second.value.empty() && !value.empty()) on_add(key);
  if (!it->second.value.empty()) --live_[first_byte(key)];
  if (!value.empty()) ++live_[first_byte(key)];
  it->second = {stamp, std::string(value)};
  count(*it);
  if (value.empty()) tombstones_.add(stamp, it->first);
  if (on_change) on_change(it->first, it->second.value);
  return true;
}

bool LwwRows::scan_buckets(const cluster::BucketSet& buckets, std::string& next, Budget& budget,
                           const Visit& visit) const {
  return scan_map(rows_, next, budget, [&](const std::string& key, const Row& row) {
    if (buckets[cluster::bucket_of(key)]) visit(key, row.stamp, row.value);
  });
}

void LwwRows::backdate(const Visit& changed) {
  for (auto& item : rows_) {
    auto& [key, row] = item;
    const std::uint64_t time = cluster::BackdatedTime::of(row.stamp.time);
    if (row.stamp.time == time) continue;
    count(item);
    if (row.value.empty()) tombstones_.remove(row.stamp, key);
    row.stamp.time = time;
    if (row.value.empty()) tombstones_.add(row.stamp, key);
    count(item);
    changed(key, row.stamp, row.value);
  }
}

const std::string* LwwRows::find(std::string_view key) const {
  const auto it = rows_.find(key);
  return it == rows_.end() || it->second.value.empty() ? nullptr : &it->second.value;
}

WallMillis LwwRows::written_at(std::string_view key) const {
  const auto it = rows_.find(key);
  return it == rows_.end() ? 0 : it->second.stamp.wall();
}

void LwwRows::for_each_live(
    const std::function<void(std::string_view key, std::string_view value)>& visit) const {
  for (const auto& [key, row] : rows_) {
    if (!row.value.empty()) visit(key, row.value);
  }
}

Cursor<LwwRows::Entry> LwwRows::scan(std::string prefix) const {
  Cursor<Entry> cursor;
  if (prefix.size() <= 1) cursor.size = prefix.empty() ? size() : live_[first_byte(prefix)];
  cursor.advance = [this, prefix, next = prefix](Budget& budget, const Cursor<Entry>::Visit& visit) mutable {
    for (auto it = rows_.lower_bound(next); it != rows_.end() && it->first.starts_with(prefix); ++it) {
      if (budget.exhausted()) {
        next = it->first;
        return false;
      }
      budget.spend(1, it->first.size() + it->second.value.size());
      if (!it->second.value.empty()) visit({it->first, it->second.value});
    }
    return true;
  };
  return cursor;
}

cluster::RowLife LwwRows::life_of(std::string_view, std::string_view value) const {
  return expires_at && expires_at(value) ? cluster::RowLife::ending : cluster::RowLife::permanent;
}

std::optional<std::size_t> LwwRows::size_at(WallMillis now) const {
  std::size_t expired = 0;
  for (auto it = expiring_.begin(); it != expiring_.end() && it->first <= now; ++it) {
    if (++expired > Budget::scan_slice) return std::nullopt;
  }
  return size() - expired;
}

void LwwRows::clock_stepped(const TimeStep& step, const Visit& changed) {
  if (!put_forward || (holds_credentials && step.by > 0)) return;
  for (auto& item : rows_) {
    auto& [key, row] = item;
    if (row.value.empty() || row.stamp.wall() < step.rows_from) continue;
    count(item);
    row.value = put_forward(row.value, step.by);
    count(item);
    if (on_change) on_change(key, row.value);
    changed(key, row.stamp, row.value);
  }
}

void LwwRows::expire(WallMillis now, cluster::Deletions& deletions, const Forgotten& forgotten) {
  tombstones_.sweep(deletions, [&](std::string_view key) {
    const auto it = rows_.find(key);
    count(*it);
    forgotten(key);
    rows_.erase(it);
  });
  for (std::size_t n = 0; n < Tombstones::sweep_max && !expiring_.empty() && expiring_.begin()->first <= now;
       ++n) {
    const auto it = rows_.find(expiring_.begin()->second);
    count(*it);
    --live_[first_byte(it->first)];
    if (on_change) on_change(it->first, {});
    forgotten(it->first);
    rows_.erase(it);
  }
}

std::string put_seconds_forward(std::string_view value, std::size_t place, WallMillis by) {
  std::string result(value);
  if (value.size() < place + 8) return result;
  const auto seconds = static_cast<std::int64_t>(ByteReader(value.substr(place)).u64());
  if (seconds == 0) return result;
  std::string moved;
  ByteWriter(moved).u64(static_cast<std::uint64_t>(seconds + by / 1000));
  return result.replace(place, 8, moved);
}

}  // namespace meshmq::node
