#pragma once
// Definitions as the keys rule.*, resource.* and action.*.

#include <string>
#include <utility>
#include <vector>

#include "rule/contract/definitions.hpp"

namespace meshmq::config {

/// Keys and values that load as these definitions. format_line() writes each pair.
std::vector<std::pair<std::string, std::string>> settings_of(const rule::Definitions& definitions);

}  // namespace meshmq::config
