#pragma once
// HTTP requests and responses as values, for servers and clients.

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <atomic>
#include <memory>
#include "base/result.hpp"

namespace meshmq::http {

using Headers = std::vector<std::pair<std::string, std::string>>;

/// Delivers the next piece of a large body; an empty piece is the end. One call at a time;
/// copies share their position.
using BodyPiece = std::function<void(Result<std::string>)>;
using BodyStream = std::function<void(BodyPiece)>;

struct Request {
  std::string method;  ///< GET
  std::string target;  ///< as it was sent: path, perhaps `?` and a query
  Headers headers;     ///< lower-case names
  std::string body;
  std::string peer;     ///< the client's address, without its port
  bool secure = false;  ///< it came by TLS
  /// Replaces `body`; see ServerOptions::streams_body. It must not be used after the response.
  BodyStream stream{};
  /// Becomes true within a second if the client closes the connection before the response. Any thread may
  /// read it.
  std::shared_ptr<const std::atomic<bool>> abandoned{};

  /// The value of a header; empty if there is none.
  std::string_view header(std::string_view name) const {
    for (const auto& [key, value] : headers) {
      if (key == name) return value;
    }
    return {};
  }
};

struct Response {
  unsigned status = 200;
  std::string content_type = "application/json";
  std::string body;
  Headers headers{};  ///< besides those of every answer
  /// Follows `body`, with exactly `stream_bytes`. An error closes the connection.
  BodyStream stream{};
  std::uint64_t stream_bytes = 0;
};

/// Called once, perhaps before the handler returns. Does nothing if the client has gone.
using Respond = std::function<void(Response)>;
using Handler = std::function<void(Request, Respond)>;

}  // namespace meshmq::http
