#include "node/tables/shared_tables.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace meshmq::node {

void SharedTables::add(SharedTable table, cluster::SharedRows& rows) {
  MESHMQ_ASSERT(find_table(cluster::shared_tables, table) != nullptr, "the table has a row in tables.hpp");
  tables_[static_cast<std::uint8_t>(table)] = &rows;
}

std::string SharedTables::key_of(SharedTable table, std::string_view key) {
  std::string result(1, static_cast<char>(table));
  return result.append(key);
}

bool SharedTables::apply(std::string_view key, cluster::RowStamp stamp, std::string_view value) {
  if (!load(key, stamp, value)) return false;
  if (on_row) on_row(key, stamp, value);
  return true;
}

bool SharedTables::load(std::string_view key, cluster::RowStamp stamp, std::string_view value) {
  if (key.empty()) return false;
  const auto id = static_cast<std::uint8_t>(key[0]);
  const auto known = tables_.find(id);
  cluster::SharedRows& rows = known != tables_.end() ? *known->second : unknown_[id];
  return rows.apply(key.substr(1), stamp, value);
}

const cluster::BucketDigests& SharedTables::digests() const {
  digests_ = {};
  const auto add = [this](const cluster::SharedRows& rows) {
    const cluster::BucketDigests& sums = rows.digests();
    for (std::size_t i = 0; i < sums.size(); ++i) digests_[i] ^= sums[i];
  };
  for (const auto& [id, rows] : tables_) add(*rows);
  for (const auto& [id, rows] : unknown_) add(rows);
  return digests_;
}

void SharedTables::add_tombstones(cluster::BucketDigests& sums, std::uint64_t since) const {
  for (const auto& [id, rows] : tables_) rows->add_tombstones(sums, since);
  for (const auto& [id, rows] : unknown_) rows.add_tombstones(sums, since);
}

std::uint64_t SharedTables::sum() const {
  std::uint64_t sum = 0;
  const auto add = [&sum](std::uint8_t id, const cluster::SharedRows& rows) {
    if (rows.sum() != 0) sum ^= hash_mix(id, rows.sum());
  };
  for (const auto& [id, rows] : tables_) add(id, *rows);
  for (const auto& [id, rows] : unknown_) add(id, rows);
  return sum;
}

const cluster::SharedRows* SharedTables::table_of(std::string_view key) const {
  if (key.empty()) return nullptr;
  const auto id = static_cast<std::uint8_t>(key[0]);
  if (const auto known = tables_.find(id); known != tables_.end()) return known->second;
  const auto unknown = unknown_.find(id);
  return unknown == unknown_.end() ? nullptr : &unknown->second;
}

bool SharedTables::holds(std::string_view key) const {
  const cluster::SharedRows* rows = table_of(key);
  return rows != nullptr && rows->holds(key.substr(1));
}

cluster::RowLife SharedTables::life_of(std::string_view key, std::string_view value) const {
  const cluster::SharedRows* rows = table_of(key);
  return rows == nullptr ? cluster::RowLife::permanent : rows->life_of(key.substr(1), value);
}

std::string SharedTables::in_our_time(std::string_view key, std::string_view value, WallMillis ahead) const {
  const cluster::SharedRows* rows = table_of(key);
  return rows == nullptr ? std::string(value) : rows->in_our_time(key.substr(1), value, ahead);
}

bool SharedTables::scan_buckets(const cluster::BucketSet& buckets, std::string& next, Budget& budget,
                                const Visit& visit) const {
  std::map<std::uint8_t, const cluster::SharedRows*> all(tables_.begin(), tables_.end());
  for (const auto& [id, rows] : unknown_) all.emplace(id, &rows);
  std::string inner = next.empty() ? std::string() : next.substr(1);
  std::string prefixed;
  for (auto it = all.lower_bound(next.empty() ? 0 : static_cast<std::uint8_t>(next[0])); it != all.end();
       ++it, inner.clear()) {
    const auto take = [&](std::string_view key, cluster::RowStamp stamp, std::string_view value) {
      visit(prefixed.assign(1, static_cast<char>(it->first)).append(key), stamp, value);
    };
    if (it->second->scan_buckets(buckets, inner, budget, take)) continue;
    next = key_of(static_cast<SharedTable>(it->first), inner);
    return false;
  }
  return true;
}

void SharedTables::clock_stepped(const TimeStep& step, const Visit& changed) {
  for (const auto& [id, rows] : tables_) {
    rows->clock_stepped(
        step, [changed, id = id](std::string_view key, cluster::RowStamp stamp, std::string_view value) {
          changed(key_of(static_cast<SharedTable>(id), key), stamp, value);
        });
  }
}

bool SharedTables::continue_clock_step(Budget& budget) {
  return std::ranges::all_of(tables_,
                             [&](const auto& item) { return item.second->continue_clock_step(budget); });
}

void SharedTables::expire(WallMillis now, cluster::Deletions& deletions, const Forgotten& forgotten) {
  std::string prefixed;
  const auto expire_table = [&](std::uint8_t id, cluster::SharedRows& rows) {
    rows.expire(now, deletions, [&](std::string_view key) {
      prefixed.assign(1, static_cast<char>(id)).append(key);
      forgotten(prefixed);
    });
  };
  for (auto& [id, rows] : tables_) expire_table(id, *rows);
  for (auto& [id, rows] : unknown_) expire_table(id, rows);
}

}  // namespace meshmq::node
