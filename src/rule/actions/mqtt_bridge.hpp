#pragma once
// What the catalog, the configuration and the commands know about bridges.

#include <string_view>

#include "rule/contract/types.hpp"

namespace meshmq::rule {

inline constexpr std::string_view bridge_type_name = "bridge_mqtt";
/// The action that sends a message as the `forwards` of its resource say.
inline constexpr std::string_view bridge_forward_action = "bridge_forward";

/// The rule `bridge:<resource>`, which gives a bridge the messages of its forwards.
Rule forwarding_rule(const std::string& resource, const std::vector<std::string>& filters);

}  // namespace meshmq::rule
