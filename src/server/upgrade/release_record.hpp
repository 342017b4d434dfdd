#pragma once
// Which release wrote a data directory, and what its first start with this one changes there.

#include <optional>
#include <string>

#include "base/log.hpp"
#include "config/load.hpp"
#include "server/disk/data_dir.hpp"
#include "server/upgrade/release.hpp"

namespace meshmq::server {

/// The file `release`, which versions before 0.4 neither read nor write.
struct ReleaseRecord {
  static constexpr const char* file = "release";

  std::optional<Version> version{};        ///< that started on the data last
  std::optional<Version> upgraded_from{};  ///< the earliest that is known to have written it
  std::string manifest{};      ///< of the store as `version` opened it; whoever opens it next creates another
  std::string version_hash{};  ///< see StoredData; as last examined

  static ReleaseRecord read(const std::string& data_dir);
  /// Only logs a failure, because a node must be able to start on a full disk.
  void write(const DataDir& data, Logger log) const;
};

struct Upgrade {
  bool has_other_data = false;  ///< there is a store, and no record that this release opened it last
  bool is_unreadable = false;
  std::optional<Version> from{};
  std::string version_hash{};
  config::Values pins{};
};

/// Changes no file. Call it while the process has only one thread.
Result<Upgrade> plan_upgrade(const config::Request& request, const config::Config& config);
/// Saves the record and `all_pins`. Call it before the store is opened, whose evidence is then overwritten.
Result<void> record_upgrade(const DataDir& data, const Upgrade& upgrade, const config::Values& all_pins,
                            Logger log);
/// Call it once the store is open, so that the next start need not examine it.
void record_opened_store(const DataDir& data, Logger log);
/// A line for operators.
std::string describe_pin(const std::string& key, const std::string& value);

}  // namespace meshmq::server
