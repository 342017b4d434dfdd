#pragma once
// What is allowed in a definition, but probably not intended.

#include <string>
#include <vector>

#include "rule/contract/compiled.hpp"

namespace meshmq::rule {

/// The texts never repeat a value of the config.
std::vector<std::string> warnings_of(const Resource& resource);
std::vector<std::string> warnings_of(const CompiledRule& compiled);

}  // namespace meshmq::rule
