#pragma once
// A URL in the settings of a backend.

#include <algorithm>
#include <string>
#include <string_view>

#include "access/backend_settings.hpp"
#include "http/url.hpp"

namespace meshmq::access {

struct WebAddress {
  http::Url server;    ///< without path
  std::string target;  ///< path and query as written, a slash at the end included

  /// The key `last`; a URL without scheme is one of http, as in EMQ X.
  static Result<WebAddress> read(const BackendSettings& settings, std::string_view last) {
    std::string text = settings.text(last);
    if (text.find("://") > text.find('/') || text.find('/') == std::string::npos) text.insert(0, "http://");
    const std::size_t end = std::min(text.find_first_of("/?", text.find("://") + 3), text.size());
    if (text.find('@') < end || text.find_first_of(" \t\r\n") != std::string::npos)
      return settings.wrong(last, "expected a URL without blanks, user name or password");
    const auto url = http::Url::parse(text.substr(0, end));
    if (!url) return settings.wrong(last, url.error().message);
    return WebAddress{*url, (text[end] == '/' ? "" : "/") + text.substr(end)};
  }
  /// For operators: the query is left out, because it may hold a key.
  std::string shown() const { return server.origin() + target.substr(0, target.find('?')); }
};

}  // namespace meshmq::access
