#pragma once
// The URL of an HTTP server.

#include <string>
#include <string_view>

#include "base/result.hpp"

namespace meshmq::http {

struct Url {
  bool tls = false;
  std::string host;  ///< an address without brackets, or a name
  std::string port;
  std::string path;     ///< encoded
  std::string query{};  ///< encoded, without `?`

  /// `http://host:port`, `https://[::1]/path?query`. Errors do not repeat the text, which may hold a secret.
  static Result<Url> parse(std::string_view text);
  /// host:port
  std::string authority() const;
  /// Without path and query.
  std::string origin() const;
  /// Path and query, with `suffix` (a path, a query or both) appended to them.
  std::string target(std::string_view suffix = {}) const;
};

}  // namespace meshmq::http
