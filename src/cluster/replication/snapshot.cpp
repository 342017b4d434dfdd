#include "cluster/replication/snapshot.hpp"

#include "base/bytes.hpp"

namespace meshmq::cluster {

void Snapshot::note(const LogEntry& change) {
  changes_[{change.table, change.key}] = change.add ? std::optional(change.value) : std::nullopt;
}

bool Snapshot::advance(Budget& budget) {
  const auto take = [this](const OwnedRow& row) {
    add(unread_.front().first, row.key, row.value, /*scanned=*/true);
  };
  while (!unread_.empty() && unread_.front().second.advance(budget, take)) unread_.pop_front();
  if (!unread_.empty()) return false;
  for (const auto& [row, value] : changes_) {
    if (value) add(row.first, row.second, *value, /*scanned=*/false);
  }
  return true;
}

void Snapshot::add(LogEntry::Table table, std::string_view key, std::string_view value, bool scanned) {
  ByteWriter w(parts_.back());
  w.u8(static_cast<std::uint8_t>(table));
  w.bytes32(key);
  w.bytes32(value);
  w.u8(scanned ? 1 : 0);
  if (++last_part_rows_ < part_rows_max && parts_.back().size() < part_bytes_max) return;
  parts_.back().shrink_to_fit();
  parts_.emplace_back();
  last_part_rows_ = 0;
}

std::vector<LogEntry> Snapshot::part(std::size_t index) const {
  std::vector<LogEntry> rows;
  for (ByteReader r(parts_[index]); !r.at_end();) {
    LogEntry row{static_cast<LogEntry::Table>(r.u8()), true, std::string(r.bytes32()),
                 std::string(r.bytes32())};
    const bool scanned = r.u8() != 0;
    if (!scanned || changes_.empty() || !changes_.contains({row.table, row.key}))
      rows.push_back(std::move(row));
  }
  return rows;
}

}  // namespace meshmq::cluster
