#pragma once
// Detects whether anonymous clients can connect from other machines.

#include <string>
#include <string_view>

#include "config/contract/config.hpp"

namespace meshmq::config {

/// 127.0.0.1, ::1, localhost
bool is_loopback(std::string_view host);

/// Describes the listeners that allow it, and how to disable it; empty if there are none.
std::string anonymous_access(const Config& config);

}  // namespace meshmq::config
