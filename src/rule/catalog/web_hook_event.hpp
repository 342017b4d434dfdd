#pragma once
// The action behind the keys web.hook.*: it posts an event in the form of EMQ X 4.3's webhook plugin.

#include <string_view>

#include "rule/contract/types.hpp"

namespace meshmq::rule {

/// The rules that the keys stand for have the ids `web.hook.rule.<event>.<n>`.
inline constexpr std::string_view web_hook_rule_prefix = "web.hook.rule.";

/// The rule must select `timestamp`.
const ActionType& web_hook_event_type();

}  // namespace meshmq::rule
