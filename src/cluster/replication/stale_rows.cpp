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
  std::size_t erasures_left = budget.left() / erase_units + 1;
  for (; !unswept_.empty(); unswept_.pop_front()) {
    Table& table = unswept_.front();
    if (!table.scanned && table.found.empty()) {
      table.scanned = table.cursor.advance(budget, [&](const OwnedRow& row) {
        if (is_kept(table, row.key)) return;
        table.found.emplace_back(row.key);
        budget.spend(erase_units);
      });
    }
    for (; erasures_left > 0 && !table.found.empty(); --erasures_left, table.found.pop_front()) {
      if (!is_kept(table, table.found.front()))
        table.rows.apply({slot_, node_}, false, table.found.front(), {});
    }
    if (!table.scanned || !table.found.empty()) return false;
  }
  return true;
}

}  // namespace meshmq::cluster
