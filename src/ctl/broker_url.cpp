#include "ctl/broker_url.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include "topic/filter.hpp"
#include "url/url.hpp"

namespace meshmq::ctl {

namespace {

constexpr std::string_view plain_scheme = "mqtt://";
constexpr std::string_view tls_scheme = "mqtts://";

}  // namespace

std::string BrokerUrl::shown() const {
  return fmt::format("{}{}:{}/{}", tls ? tls_scheme : plain_scheme, url::bracketed(host), port, filter);
}

bool is_broker_url(std::string_view word) {
  return word.starts_with(plain_scheme) || word.starts_with(tls_scheme);
}

Result<BrokerUrl> parse_broker_url(std::string_view text) {
  // `#` and `?` belong to the filter or the password.
  const auto parts = url::parse(text, "#?");
  if (!parts)
    return fail(Errc::invalid_argument,
                "expected mqtt://USER:PASSWORD@HOST:PORT/FILTER; write / @ : in a username or password as "
                "%2F %40 %3A");
  BrokerUrl broker{
      .tls = parts->scheme == "mqtts", .user = parts->user, .password = parts->password, .host = parts->host};
  broker.port = parts->port.value_or(broker.tls ? 8883 : 1883);
  if (parts->path.size() > 1) broker.filter = url::decode(parts->path.substr(1)).value_or("");
  if (broker.filter.starts_with("$share/") || !topic::is_valid_filter(broker.filter))
    return fail(Errc::invalid_argument, fmt::format("'{}' is not a valid topic filter", broker.filter));
  return broker;
}

void hide_passwords(int argc, char** argv) {
  for (int i = 1; i < argc; ++i) {
    if (!is_broker_url(argv[i])) continue;
    char* const begin = std::strstr(argv[i], "://") + 3;
    char* const end = std::strrchr(begin, '@');
    char* const colon = end == nullptr ? nullptr : std::find(begin, end, ':');
    if (colon != nullptr && colon != end) std::fill(colon + 1, end, '*');
  }
}

}  // namespace meshmq::ctl
