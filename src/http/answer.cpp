#include "http/answer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

namespace meshmq::http {

namespace bhttp = boost::beast::http;

namespace {

/// Of every answer, unless it has its own: nothing here is to be kept, framed, or run as a page.
constexpr std::pair<const char*, const char*> common_headers[] = {
    {"Server", "MeshMQ"},
    {"Cache-Control", "no-store"},
    {"X-Content-Type-Options", "nosniff"},
    {"X-Frame-Options", "DENY"},
    {"Referrer-Policy", "no-referrer"},
    {"Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'"},
};

std::string small(std::string_view text) {
  std::string result(text);
  for (char& c : result) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return result;
}

Response text(unsigned status, std::string body) {
  return {.status = status, .content_type = "text/plain", .body = std::move(body)};
}

/// A target may be a whole URL, as proxies send it; its host then replaces `Host` (RFC 9112, 3.2.2).
void reduce_to_path(Request& request) {
  const std::size_t mark = request.target.find("://");
  if (mark == std::string::npos) return;
  const std::string scheme = small(request.target.substr(0, mark));
  const std::size_t host = mark + 3;
  const std::size_t path = std::min(request.target.find_first_of("/?@", host), request.target.size());
  if ((scheme != "http" && scheme != "https") || path == host || request.target[path] == '@') return;
  std::erase_if(request.headers, [](const auto& header) { return header.first == "host"; });
  request.headers.emplace_back("host", request.target.substr(host, path - host));
  request.target.erase(0, path);
  if (!request.target.starts_with('/')) request.target.insert(request.target.begin(), '/');
}

}  // namespace

Headers headers_of(const bhttp::fields& fields) {
  Headers headers;
  for (const auto& field : fields)
    headers.emplace_back(small(field.name_string()), std::string(field.value()));
  return headers;
}

Request take_request(BeastRequest& message, const std::string& peer) {
  Request request{.method = std::string(message.method_string()),
                  .target = std::string(message.target()),
                  .headers = headers_of(message),
                  .body = std::move(message.body()),
                  .peer = peer};
  reduce_to_path(request);
  return request;
}

BeastResponse make_answer(Response response, bool keep_alive, bool head) {
  BeastResponse message(static_cast<bhttp::status>(response.status), 11);
  for (const auto& [name, value] : common_headers) message.set(name, value);
  for (const auto& [name, value] : response.headers) message.set(name, value);
  if (!response.content_type.empty()) message.set(bhttp::field::content_type, response.content_type);
  message.keep_alive(keep_alive);
  message.body() = std::move(response.body);
  message.prepare_payload();
  if (response.stream) message.content_length(message.body().size() + response.stream_bytes);
  // [RFC 9110 8.6] It would be taken for the length of what the client has.
  if (response.status == 304) message.erase(bhttp::field::content_length);
  if (head) message.body().clear();
  return message;
}

std::string date_of(std::time_t at) {
  std::tm utc{};
  ::gmtime_r(&at, &utc);
  // Names of days and months as the C locale has them, whatever the process speaks.
  constexpr std::array days{"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
  constexpr std::array months{"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                              "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  return fmt::format("{}, {:02} {} {} {:02}:{:02}:{:02} GMT", days.at(static_cast<std::size_t>(utc.tm_wday)),
                     utc.tm_mday, months.at(static_cast<std::size_t>(utc.tm_mon)), utc.tm_year + 1900,
                     utc.tm_hour, utc.tm_min, utc.tm_sec);
}

std::optional<Response> refusal(const boost::system::error_code& error) {
  if (error == bhttp::error::body_limit)
    return text(413, "The body is larger than management.max_body_size.\n");
  if (error == bhttp::error::header_limit) return text(431, "The header is too large.\n");
  const bool spoke = error.category() == make_error_code(bhttp::error::bad_method).category() &&
                     error != bhttp::error::end_of_stream && error != bhttp::error::partial_message;
  return spoke ? std::optional(text(400, "Bad Request")) : std::nullopt;
}

}  // namespace meshmq::http
