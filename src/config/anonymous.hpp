#pragma once
// Detects whether anonymous clients can connect from other machines.

#include <optional>
#include <string_view>

#include "base/finding.hpp"
#include "config/contract/config.hpp"

namespace meshmq::config {

/// 127.0.0.1, ::1, localhost
bool is_loopback(std::string_view host);

/// Describes the listeners that allow it, if there are any.
std::optional<Finding> anonymous_access(const Config& config);

}  // namespace meshmq::config
