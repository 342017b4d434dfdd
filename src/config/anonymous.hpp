#pragma once
// Whether people whom nobody knows come in from other machines.

#include <string>
#include <string_view>

#include "config/contract/config.hpp"

namespace meshmq::config {

/// 127.0.0.1, ::1, localhost
bool is_loopback(std::string_view host);

/// By which listeners they do, and what closes them; empty: by none.
std::string anonymous_access(const Config& config);

}  // namespace meshmq::config
