#include "cluster/replication/stale_rows.hpp"

#include "base/hash.hpp"

namespace meshmq::cluster {

std::uint64_t StaleRows::hash_of(LogEntry::Table table, std::string_view key) const {
  return Hashes::to_key(hash_bytes(key, hash_mix(seed_, static_cast<std::uint64_t>(table))));
}

bool StaleRows::keep(LogEntry::Table table, std::string_view key) {
  const std::uint64_t hash = hash_of(table, key);
  if (kept_.find(hash) != nullptr) return false;
  kept_.insert(hash);
  return true;
}

bool StaleRows::erase(Budget& budget) {
  constexpr std::size_t erase_units = 3;
  for (; !unswept_.empty(); unswept_.pop_front()) {
    const Table& table = unswept_.front();
    std::vector<std::string> stale;
    const bool at_end = table.cursor.advance(budget, [&](const OwnedRow& row) {
      if (kept_.find(hash_of(table.id, row.key)) != nullptr) return;
      stale.emplace_back(row.key);
      budget.spend(erase_units);
    });
    for (const std::string& key : stale) table.rows.apply({slot_, node_}, false, key, {});
    if (!at_end) return false;
  }
  return true;
}

}  // namespace meshmq::cluster
