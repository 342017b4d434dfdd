#pragma once
// What the audit log records of a request's body.

#include <string>
#include <string_view>

#include "rest/contract/endpoint.hpp"

namespace meshmq::rest {

/// The first 1024 bytes of the JSON, with `***` for secret fields and for anything that the route does not
/// declare, which may be a misspelt secret. Empty if it is not JSON.
std::string audited_body(const Endpoint& endpoint, std::string_view body);

}  // namespace meshmq::rest
