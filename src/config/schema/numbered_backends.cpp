#include "config/schema/numbered_backends.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "config/schema/schema.hpp"

namespace meshmq::config {

namespace {

constexpr std::string_view backend_numbers = "23456789";

/// Empty unless the key is below `auth`.
std::string_view backend_level(std::string_view key) {
  return matches("auth.*.**", key) ? name_in("auth.*", key) : std::string_view();
}

std::string with_backend_level(std::string_view key, std::string_view name) {
  return std::string(key).replace(key.find('.') + 1, backend_level(key).size(), name);
}

}  // namespace

std::vector<std::string> backends_of_kind(std::string_view kind) {
  std::vector<std::string> names = {std::string(kind)};
  for (const char number : backend_numbers) names.push_back(fmt::format("{}_{}", kind, number));
  return names;
}

std::string_view kind_of_backend(std::string_view name) {
  const std::string_view kind = name.substr(0, name.find('_'));
  const bool is_numbered =
      name.size() == kind.size() + 2 && std::ranges::count(backend_numbers, name.back()) > 0;
  // Every kind has this key.
  return is_numbered && find_key(fmt::format("auth.{}.on_error", kind)) != nullptr ? kind : name;
}

std::string without_backend_number(std::string_view key) {
  return with_backend_level(key, kind_of_backend(backend_level(key)));
}

std::string key_of_backend(std::string_view key, std::string_view backend) {
  return backend_level(key) == kind_of_backend(backend) ? with_backend_level(key, backend) : std::string(key);
}

}  // namespace meshmq::config
