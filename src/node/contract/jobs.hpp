#pragma once
// The jobs of the control thread run outside of every ControlPart.

#include "base/jobs.hpp"

namespace meshmq::node {

using meshmq::Jobs;

}  // namespace meshmq::node
