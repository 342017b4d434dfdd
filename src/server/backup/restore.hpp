#pragma once
// `meshmq restore`. These functions print their results.

#include "base/result.hpp"
#include "config/contract/config.hpp"
#include "server/settings/options.hpp"

namespace meshmq::server {

/// `--check`
Result<void> check_backup(const RestoreOptions& options);
Result<void> restore_backup(const RestoreOptions& options, const config::Config& config);

}  // namespace meshmq::server
