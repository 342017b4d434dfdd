#pragma once
// The configuration that a command line asks for, complete and checked.

#include "base/finding.hpp"
#include "config/load.hpp"
#include "server/settings/options.hpp"

namespace meshmq::server {

/// Builds the request, including the settings saved in the data directory. Failures to read those are added
/// to `errors`.
config::Request request_of(const Options& options, std::vector<std::string>& errors);

/// Fills in the values that follow from other settings and from the machine.
void complete(config::Config& config);

/// Adds what is wrong with files that it names: certificates, rules. Returns those of its warnings that
/// are also findings of `doctor`.
Findings check_files(config::Loaded& loaded);

/// Adds the key that the error is about and where it is set, unless that is the command line or a default.
std::string with_origin(const std::string& error, const config::Merged& merged, const config::Config& config);

}  // namespace meshmq::server
