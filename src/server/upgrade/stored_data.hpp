#pragma once
// What upgrades and downgrades need to know of a store that this process has not opened.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "cluster/contract/tables.hpp"
#include "config/contract/config.hpp"
#include "server/upgrade/release.hpp"

namespace meshmq::server {

struct StoredData {
  std::optional<Version> version{};  ///< from the retained `$SYS/brokers/NODE/version`
  std::string version_hash{};        ///< of that message, which differs each time it is published
  rule::Catalog definitions{};       ///< those of the API and of this node's configuration
  std::vector<broker::QueueDefinition> queues{};
  /// The names of the rows in tables with OnDowngrade::report_rows; the newest table first.
  std::map<cluster::SharedTable, std::vector<std::string>, std::greater<>> reported_rows{};
};

/// Changes no file. It starts threads, so the process cannot daemonize afterwards.
Result<StoredData> read_stored_data(const config::Config& config);

}  // namespace meshmq::server
