#pragma once
// The requests and responses of mosquitto-go-auth's HTTP and JWT backends, and of mosquitto-auth-plug.

#include <string>
#include <string_view>

#include "http/message.hpp"
#include "node/access/auth_backend.hpp"

namespace meshmq::access::go_auth {

/// Of the values of auth.http.response_format.
inline constexpr std::string_view format_prefix = "go_auth_";

/// auth.http.request_format
enum class RequestFormat : std::uint8_t { http, jwt, auth_plug };
RequestFormat request_format(std::string_view name);

/// answer_unasked(), and the further clients that auth-plug refuses by itself.
std::optional<node::AuthAnswer> answer_unsent(const node::AuthQuestion& question, RequestFormat format);
/// The header Authorization; empty: none.
std::string authorization(const node::AuthQuestion& question, RequestFormat format);
/// The letters of the values that request_body() sends. About::rules is the request for a superuser.
std::string request_placeholders(node::AuthQuestion::About about);
std::string request_body(const node::AuthQuestion& question, RequestFormat format, bool as_json);
node::AuthAnswer read_response(node::AuthQuestion::About about, const http::Response& response,
                               std::string_view format);

}  // namespace meshmq::access::go_auth
