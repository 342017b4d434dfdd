#pragma once
// The kinds of destinations that this version knows.

#include <span>
#include <string_view>

#include "rule/contract/types.hpp"

namespace meshmq::rule {

/// In the order of destinations/list.hpp.
std::span<const ResourceType> resource_types();
/// nullptr if there is none.
const ResourceType* find_resource_type(std::string_view name);

}  // namespace meshmq::rule
