#pragma once
// The tables of /api/v5. Their paths are relative to it; Call answers in the form of EMQX 5.

#include <span>

#include "rest/contract/endpoint.hpp"

namespace meshmq::rest::v5 {

std::span<const Endpoint> rule_routes();
std::span<const Endpoint> bridge_routes();

}  // namespace meshmq::rest::v5
