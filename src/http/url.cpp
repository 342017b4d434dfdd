#include "http/url.hpp"

#include <algorithm>

#include "url/url.hpp"

namespace meshmq::http {

Result<Url> Url::parse(std::string_view text) {
  const auto parts = url::parse(text);
  if (!parts || (parts->scheme != "http" && parts->scheme != "https"))
    return fail(Errc::invalid_argument, "expected http://HOST[:PORT][/PATH] or https://HOST[:PORT][/PATH]");
  if (parts->user) return fail(Errc::invalid_argument, "expected a URL without user name or password");
  const bool secure = parts->scheme == "https";
  return Url{secure, parts->host, std::to_string(parts->port.value_or(secure ? 443 : 80)), parts->path,
             parts->query};
}

std::string Url::authority() const {
  return url::bracketed(host) + ":" + port;
}

std::string Url::origin() const {
  return (tls ? "https://" : "http://") + authority();
}

std::string Url::target(std::string_view suffix) const {
  const std::size_t mark = std::min(suffix.find('?'), suffix.size());
  std::string result = path;
  if (result.ends_with('/') && suffix.starts_with('/')) result.pop_back();
  result += suffix.substr(0, mark);
  if (result.empty()) result = "/";
  if (!query.empty()) result += "?" + query;
  if (mark < suffix.size()) result.append(query.empty() ? "?" : "&").append(suffix.substr(mark + 1));
  return result;
}

}  // namespace meshmq::http
