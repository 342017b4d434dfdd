#pragma once
// Calls a function once its arguments fit its signature.

#include <span>

#include "rule/runtime/function.hpp"

namespace meshmq::rule {

/// `arguments` are those of `call`; JSON text is replaced where the function takes an object.
Value checked_call(const Function& function, const Call& call, std::span<Value> arguments);

}  // namespace meshmq::rule
