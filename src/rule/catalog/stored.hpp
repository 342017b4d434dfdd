#pragma once
// Definitions as JSON objects. Their members have the names of EMQ X 4.3, so one reader serves the stored
// form, requests of the API, and exports.

#include <optional>

#include "base/result.hpp"
#include "rule/contract/definitions.hpp"
#include "rule/contract/value.hpp"

namespace meshmq::rule {

Value to_value(const Resource& resource);
Value to_value(const Action& action);
Value to_value(const SharedAction& action);
Value to_value(const Rule& rule);

/// Each replaces those members of `base` that `object` has. Unknown members are ignored, because a later
/// version may add some, and clients send back what they have read.
Result<Resource> read_resource(const Value& object, Resource base = {});
Result<SharedAction> read_shared_action(const Value& object);
Result<Rule> read_rule(const Value& object, Rule base = {});

/// 4 or 5, also as `4.3`, `v4`, `v5`.
std::optional<Dialect> to_dialect(const Value& value);

}  // namespace meshmq::rule
