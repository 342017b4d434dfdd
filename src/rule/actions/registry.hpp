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
/// The type that has the action of this name; nullptr for built-in and unknown actions.
const ResourceType* resource_type_of_action(std::string_view action);
const ActionType* find_action_type(const ResourceType& type, std::string_view name);

}  // namespace meshmq::rule
