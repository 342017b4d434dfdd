#pragma once
// Checks a request to /api/v5 against its route's description, so that nothing in it is silently ignored.

#include "base/result.hpp"
#include "http/message.hpp"
#include "rest/contract/endpoint.hpp"

namespace meshmq::rest {

/// Sets the call's body, in which null stands for a missing member. Fails for unknown and repeated
/// parameters, and unknown members.
Result<void> read_v5_request(const http::Request& request, Call& call);

/// Whether the request can only succeed with a secret that is not publicly known. DNS rebinding gives a web
/// page no such secret, so the host name does not matter then.
bool needs_private_secret(const Endpoint& endpoint, const http::Request& request);

}  // namespace meshmq::rest
