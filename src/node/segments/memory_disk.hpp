#pragma once
// A key-value database in memory, for tests and the simulator.

#include <map>
#include <string>
#include <utility>

#include "node/contract/store.hpp"

namespace meshmq::node::segments {

struct MemoryDisk {
  using Rows = std::map<std::pair<StoreArea, std::string>, std::string>;

  void write(const StoreBatch& batch) {
    for (const StoreChange& change : batch) {
      if (change.value) {
        rows[{change.area, change.key}] = *change.value;
      } else {
        rows.erase({change.area, change.key});
      }
    }
  }
  StorePage read(const StoreQuery& query) const {
    StorePage page;
    for (const std::string& key : query.keys) {
      const auto row = rows.find({query.area, key});
      page.rows.push_back({query.area, key, row == rows.end() ? std::nullopt : std::optional(row->second)});
    }
    if (query.to <= query.from) return page;
    auto row = rows.lower_bound({query.area, query.from});
    const auto end = rows.lower_bound({query.area, query.to});
    for (std::size_t bytes = 0; bytes < query.bytes_max && row != end; ++row) {
      page.rows.push_back({query.area, row->first.second, row->second});
      bytes += row->first.second.size() + row->second.size();
    }
    page.more = row != end;
    return page;
  }

  Rows rows;
};

}  // namespace meshmq::node::segments
