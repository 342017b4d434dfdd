#pragma once
// The settings of a backend that is reached by HTTP.

#include <string>
#include <string_view>

#include "access/backend_settings.hpp"
#include "http/client.hpp"

namespace meshmq::access {

/// The key `last`; a URL without scheme is one of http, as in EMQ X.
inline Result<http::Url> read_web_address(const BackendSettings& settings, std::string_view last) {
  std::string text = settings.text(last);
  if (text.find("://") > text.find('/') || text.find('/') == std::string::npos) text.insert(0, "http://");
  if (text.find_first_of(" \t\r\n") != std::string::npos)
    return settings.wrong(last, "expected a URL without spaces");
  auto address = http::Url::parse(text);
  if (!address) return settings.wrong(last, address.error().message);
  return address;
}

/// For administrators. The query is left out, because it may hold a key.
inline std::string shown_address(const http::Url& address) {
  return address.origin() + (address.path.empty() ? "/" : address.path);
}

/// The keys `ssl.*` and `proxy`.
inline Result<http::ClientOptions> read_client_options(const BackendSettings& settings) {
  if (settings.has("proxy")) {
    if (const auto checked = http::check_proxy(settings.text("proxy")); !checked)
      return settings.wrong("proxy", checked.error().message);
  }
  return http::ClientOptions{
      .tls = settings.tls(), .tls_name = settings.other_tls_name(), .proxy = settings.text("proxy")};
}

}  // namespace meshmq::access
