#pragma once
// Conversion of requests and responses between Beast's types and ours. Internal to this module.

#include <boost/beast/http.hpp>
#include <ctime>
#include <optional>
#include <string>

#include "http/message.hpp"

namespace meshmq::http {

using BeastRequest = boost::beast::http::request<boost::beast::http::string_body>;
using BeastResponse = boost::beast::http::response<boost::beast::http::string_body>;

/// All header fields, with lower-case names.
Headers headers_of(const boost::beast::http::fields& fields);
/// Takes the body out of `message`.
Request take_request(BeastRequest& message, const std::string& peer);
/// Builds the response. `head`: the request was HEAD, so the response has no body.
BeastResponse make_answer(Response response, bool keep_alive, bool head);
/// `Sun, 06 Nov 1994 08:49:37 GMT` [RFC 9110 5.6.7]
std::string date_of(std::time_t at);
/// The response to a malformed request; nothing if the peer has closed.
std::optional<Response> refusal(const boost::system::error_code& error);

}  // namespace meshmq::http
