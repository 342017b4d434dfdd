#pragma once
// Identifies an operator command until it completes. The caller chooses it.

#include <cstdint>

#include "base/strong_id.hpp"

namespace meshmq::cluster {

using OperationId = StrongId<struct OperationIdTag, std::uint64_t>;

}  // namespace meshmq::cluster
