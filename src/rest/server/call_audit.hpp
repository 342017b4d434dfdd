#pragma once
// Writes down what operators do by the API.

#include <string>

#include "admin/context/audit.hpp"
#include "http/message.hpp"
#include "rest/contract/endpoint.hpp"

namespace meshmq::rest {

/// Not GET; nor messages that are published through the API, nor questions that need a body.
bool changes_something(const Endpoint& endpoint);
/// The call is recorded when it is answered, with the outcome.
void audit_call(admin::Audit& audit, const http::Request& request, Call& call);

/// `ok`, `code 108`, `status 403`; of an answer that tells of several things what went wrong with them:
/// `refused: KEY: MESSAGE`, `code 112 for 1 of 3`.
std::string outcome_of(const http::Response& response);

}  // namespace meshmq::rest
