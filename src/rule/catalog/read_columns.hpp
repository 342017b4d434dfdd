#pragma once
// Which columns of a rule's results its actions read.

#include "rule/contract/compiled.hpp"

namespace meshmq::rule {

/// Nothing: they may read all.
std::optional<std::vector<std::string>> columns_read_by(const std::vector<CompiledAction>& actions);

}  // namespace meshmq::rule
