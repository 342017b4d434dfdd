#pragma once
// Reads the files that the keys `*.bootstrap_*file` name.

#include <string>
#include <vector>

#include "admin/data/bootstrap.hpp"
#include "base/result.hpp"
#include "config/contract/config.hpp"

namespace meshmq::server {

/// A missing file of users or API keys only adds a warning. A missing file of bans is an error, because
/// banned clients would be accepted.
Result<admin::Bootstrap> read_bootstrap_files(const config::Config& config,
                                              std::vector<std::string>& warnings);

}  // namespace meshmq::server
