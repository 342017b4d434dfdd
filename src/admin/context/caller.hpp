#pragma once
// Whether anybody still waits for the result of a request.

#include <functional>

#include "base/time.hpp"

namespace meshmq::admin {

/// Called on the control thread. Empty: the caller always waits.
using CallerGone = std::function<bool(Now)>;

}  // namespace meshmq::admin
