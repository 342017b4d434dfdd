#pragma once
// What a restore changes in a node's data. The node then starts as after a crash.

#include <functional>
#include <map>
#include <span>
#include <string>

#include "cluster/contract/membership.hpp"
#include "node/backup/manifest.hpp"
#include "node/contract/store.hpp"

namespace meshmq::node::backup {

/// The new name of each node of a backup, by its old one. Empty: the names stay.
using NewNames = std::map<std::string, std::string>;

/// Each word is `OLD=NEW`. Unless there is none, all nodes of the backup must appear.
Result<NewNames> parse_new_names(std::span<const std::string> words, const Manifest& manifest);

/// A cluster of exactly the renamed nodes. Each machine derives the same new ID.
cluster::Membership renamed_cluster(const cluster::Membership& before, const NewNames& names,
                                    WallMillis taken_at);

using ReadPage = std::function<Result<StorePage>(const StoreQuery&)>;
using TakeBatch = std::function<Result<void>(const StoreBatch&)>;
/// Passes the rows of a range to `take`, a page at a time.
Result<void> for_each_page(const ReadPage& read, StoreQuery range, const TakeBatch& take);
/// The rows whose keys begin with this kind of row, or table.
template <class Kind>
StoreQuery range_of(StoreArea area, Kind kind) {
  const auto first = static_cast<char>(kind);
  return {area, std::string(1, first), std::string(1, static_cast<char>(first + 1))};
}

/// Marks the sessions of `node` as a promotion does, because their clients have used packet IDs since the
/// backup. With new names, it also renames hints, former owners and replicas, which join `new_cluster`.
Result<void> restore_journal(const std::string& node, const NewNames& names, cluster::ClusterId new_cluster,
                             const ReadPage& read, const TakeBatch& write);

}  // namespace meshmq::node::backup
