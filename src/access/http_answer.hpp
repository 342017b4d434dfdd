#pragma once
// What the responses of an HTTP backend mean.

#include <cstdint>
#include <string>

#include "http/message.hpp"
#include "node/access/auth_backend.hpp"

namespace meshmq::access {

/// auth.http.response_format
enum class ResponseFormat : std::uint8_t { status, result };

node::AuthAnswer read_http_answer(node::AuthQuestion::About about, const http::Response& response,
                                  ResponseFormat format);

/// For header names and media types.
std::string lower_case(std::string text);

}  // namespace meshmq::access
