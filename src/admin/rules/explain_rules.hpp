#pragma once
// The part of `trace explain` that follows a topic through rules into sinks.

#include <functional>
#include <string>
#include <vector>

#include "admin/context/context.hpp"
#include "broker/explain.hpp"

namespace meshmq::admin {

/// A step for each rule whose FROM matches, then one for each of their sinks. No step is a failure: a
/// subscriber gets the message whatever they do.
void explain_rules(Context& context, const std::string& topic, Now now,
                   std::function<void(const std::vector<broker::ExplainStep>&)> done);

}  // namespace meshmq::admin
