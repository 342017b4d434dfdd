#pragma once
// The data directory that a restore fills.

#include <functional>
#include <string>

#include "server/disk/data_dir.hpp"

namespace meshmq::server {

/// Fails unless the directory is missing, empty, or left by an interrupted restore. Changes nothing.
Result<void> check_restore_target(const std::string& path);
/// Locks the directory and calls `fill`. Afterwards its files are durable, or removed if it has failed.
Result<void> fill_restore_target(const std::string& path,
                                 const std::function<Result<void>(const DataDir&)>& fill);
/// Fails if a restore was interrupted, so that no node starts with a part of its data.
Result<void> check_restore_finished(const std::string& path);

}  // namespace meshmq::server
