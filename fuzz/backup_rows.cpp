// The rows of a backup, as `meshmq restore` counts and rewrites them: no row or session is added or lost.

#include <map>

#include "broker/journal/journal_rows.hpp"
#include "fuzz.hpp"
#include "node/backup/inventory.hpp"
#include "node/backup/restore_rows.hpp"

namespace meshmq::fuzz {
namespace {

using broker::RowKind;
using node::StoreArea;

class Disk {
 public:
  /// Each row is stored in the journal, and in replica number 1.
  explicit Disk(Input& input) {
    const std::string replica = row_key(RowKind::replica, 1).substr(1);
    while (!input.at_end()) {
      const auto kind = static_cast<RowKind>(input.below(static_cast<std::size_t>(RowKind::replica) + 1));
      std::string key = row_key(kind, input.below(16));
      if (kind == RowKind::subscription) key += input.text();
      rows_[StoreArea::replicas][replica + key] = rows_[StoreArea::journal][key] = input.text();
    }
  }

  /// A page has one row, so that small inputs need several.
  Result<node::StorePage> read(const node::StoreQuery& query) {
    const auto& area = rows_[query.area];
    const auto row = area.lower_bound(query.from);
    if (row == area.end() || row->first >= query.to) return node::StorePage{};
    return node::StorePage{.rows = {{query.area, row->first, row->second}}, .more = true};
  }

  Result<void> write(const node::StoreBatch& batch) {
    for (const node::StoreChange& row : batch) {
      FUZZ_CHECK(row.value.has_value() && rows_[row.area].contains(row.key));
      rows_[row.area][row.key] = *row.value;
    }
    return {};
  }

 private:
  std::map<StoreArea, std::map<std::string, std::string>> rows_;
};

std::string inventory_of(const node::backup::ReadPage& read) {
  node::backup::Inventory inventory(1'798'761'600'000);
  FUZZ_CHECK(inventory.add_journal(read).has_value());
  return inventory.text();
}

void run(Input input) {
  node::backup::NewNames names;
  if (input.flag()) names = {{"a", "b"}, {"b", "c"}};
  Disk disk(input);
  const auto read = [&](const node::StoreQuery& query) { return disk.read(query); };
  const auto write = [&](const node::StoreBatch& batch) { return disk.write(batch); };
  const std::string before = inventory_of(read);
  FUZZ_CHECK(node::backup::restore_journal("a", names, cluster::ClusterId(7), read, write).has_value());
  FUZZ_CHECK(inventory_of(read) == before);
}

}  // namespace
}  // namespace meshmq::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  meshmq::fuzz::run(meshmq::fuzz::Input(data, size));
  return 0;
}
