#pragma once
// Refusal of input that a route does not describe, for routes where ignoring a misspelled name would do harm.

#include <boost/json/fwd.hpp>
#include <string_view>

#include "rest/contract/body.hpp"
#include "rest/contract/endpoint.hpp"

namespace meshmq::rest {

/// A Body that has already failed if the object has a member that `shape` lacks.
Body strict_body(const boost::json::value* value, std::string_view shape);

/// Answers the call and returns true if it has a parameter that its endpoint lacks.
bool refuse_undescribed_parameter(const Call& call);

/// `run`, behind that check.
template <auto run>
void strictly(ApiServer& api, const Call& call) {
  if (!refuse_undescribed_parameter(call)) run(api, call);
}

}  // namespace meshmq::rest
