#pragma once
// `meshmq init`: docs/get-started/secure-cluster.md.

#include <string>

#include "base/result.hpp"
#include "server/settings/options.hpp"

namespace meshmq::server {

/// Creates a cluster's files, adds nodes, or renews certificates. Returns the operator's next steps.
Result<std::string> run_init(const InitOptions& options);

}  // namespace meshmq::server
