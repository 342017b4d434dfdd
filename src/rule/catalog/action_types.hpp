#pragma once
// All actions by name: the built-in ones, and those of the resource types.

#include <string_view>
#include <vector>

#include "rule/contract/types.hpp"

namespace meshmq::rule {

inline constexpr std::string_view resource_param = "$resource";
/// The action that refers to a SharedAction, and the param that names it.
inline constexpr std::string_view shared_action = "shared";
inline constexpr std::string_view shared_action_param = "$action";

struct KnownAction {
  const ActionType* type = nullptr;
  const ResourceType* resource = nullptr;  ///< nullptr: it is built in
};

const std::vector<KnownAction>& known_actions();
/// nullptr if there is none.
const KnownAction* find_known_action(std::string_view name);

}  // namespace meshmq::rule
