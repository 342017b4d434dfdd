#pragma once
// Further backends of one kind have a number: `auth.http_2.*` takes the same keys as `auth.http.*`.

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace meshmq::config {

/// `http`, then `http_2` to `http_9`.
std::vector<std::string> backends_of_kind(std::string_view kind);
/// `http` for each of those.
std::string_view kind_of_backend(std::string_view name);

/// `auth.http.timeout` for `auth.http_2.timeout`. Other keys stay as they are.
std::string without_backend_number(std::string_view key);
/// The reverse, for a key of the backend's kind.
std::string key_of_backend(std::string_view key, std::string_view backend);

/// `key`, and the same key of each numbered backend that `settings` mention.
template <class Value>
std::set<std::string> with_numbered_backends(std::string_view key,
                                             const std::map<std::string, Value>& settings) {
  std::set<std::string> found = {std::string(key)};
  if (!key.starts_with("auth.")) return found;
  const std::string stem = std::string(key.substr(0, key.find('.', 5))) + '_';
  for (auto it = settings.lower_bound(stem); it != settings.end() && it->first.starts_with(stem); ++it)
    found.insert(key_of_backend(key, it->first.substr(5, it->first.find('.', 5) - 5)));
  return found;
}

}  // namespace meshmq::config
