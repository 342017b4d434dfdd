#pragma once
// Public secrets, unverified client names, and unfinished changes of the cookie or of inter-node TLS.

#include "base/finding.hpp"
#include "config/contract/config.hpp"

namespace meshmq::config {

/// load() adds them to its warnings.
Findings secret_findings(const Config& config);

}  // namespace meshmq::config
