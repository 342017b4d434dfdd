#include "config/schema/secrecy.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "config/schema/numbered_backends.hpp"
#include "config/schema/schema.hpp"
#include "rule/catalog/secrets.hpp"

namespace meshmq::config {

namespace {

std::string_view last_level_of(std::string_view key) {
  return key.substr(key.rfind('.') + 1);
}

/// Looks at the levels of `key` from number `first` on.
Secrecy secrecy_of_params(std::string_view key, std::ptrdiff_t first) {
  Secrecy found = Secrecy::none;
  for (std::ptrdiff_t number = 0; !key.empty(); ++number) {
    const std::string_view level = key.substr(0, key.find('.'));
    key.remove_prefix(std::min(level.size() + 1, key.size()));
    if (number < first) continue;
    if (rule::is_secret_param(level)) return Secrecy::secret;
    if (rule::sensitive_params().contains(level)) found = Secrecy::sensitive;
  }
  return found;
}

Secrecy secrecy_of(std::string_view key) {
  if (key.ends_with(".headers.content-type") || key.ends_with(".headers.content_type")) return Secrecy::none;
  if (const Key* row = find_key(key))
    return row->secrecy == Secrecy::of_param ? secrecy_of_params(key, std::ranges::count(row->key, '.'))
                                             : row->secrecy;
  const auto ends_alike = [key](const Key& row) {
    return row.secrecy == Secrecy::secret && key.ends_with(last_level_of(row.key));
  };
  return std::ranges::any_of(keys(), ends_alike) ? Secrecy::secret : Secrecy::none;
}

bool contains_url(std::string_view value) {
  return value.find("://") != std::string_view::npos;
}

}  // namespace

bool is_secret(std::string_view key) {
  return secrecy_of(key) == Secrecy::secret;
}

bool is_sensitive(std::string_view key, std::string_view value) {
  return !value.empty() &&
         (contains_url(value) || rule::has_private_key(value) || secrecy_of(key) != Secrecy::none);
}

std::string loggable(std::string_view key, std::string_view value, std::string_view mask) {
  if (value.empty()) return {};
  if (find_key(key) == nullptr || secrecy_of(key) != Secrecy::none || rule::has_private_key(value))
    return std::string(mask);
  if (contains_url(value)) return rule::url_without_secrets(value, rule::Hide::all);
  // A URL that lacks its scheme cannot be taken apart.
  return std::string(last_level_of(key) == "url" ? mask : value);
}

std::vector<std::string> backend_names() {
  constexpr std::string_view of_every_backend = "auth.*.on_error";
  std::vector<std::string> names = {"exhook"};  // it has no keys below auth
  for (const Key& row : keys()) {
    if (!matches(of_every_backend, row.key)) continue;
    for (std::string& name : backends_of_kind(name_in(of_every_backend, row.key)))
      names.push_back(std::move(name));
  }
  return names;
}

std::vector<std::string> secret_key_patterns() {
  std::vector<std::string> patterns;
  for (const Key& row : keys()) {
    if (row.secrecy == Secrecy::secret || row.secrecy == Secrecy::sensitive) patterns.emplace_back(row.key);
    if (row.secrecy != Secrecy::of_param) continue;
    for (const auto* names : {&rule::secret_params(), &rule::sensitive_params()}) {
      for (const std::string_view name : *names) patterns.push_back(fmt::format("{}.{}.**", row.key, name));
    }
  }
  return patterns;
}

}  // namespace meshmq::config
