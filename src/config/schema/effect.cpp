#include "config/schema/effect.hpp"

#include <algorithm>

#include "config/schema/schema.hpp"
#include "rule/catalog/secrets.hpp"

namespace meshmq::config {

namespace {

/// The first two levels are the kind of definition and its id.
bool has_secret_level(std::string_view key) {
  if (key.ends_with(".headers.content-type")) return false;
  for (std::size_t level = 0; !key.empty(); ++level) {
    const std::size_t end = std::min(key.find('.'), key.size());
    if (level >= 2 && rule::is_secret_param(key.substr(0, end))) return true;
    key.remove_prefix(std::min(end + 1, key.size()));
  }
  return false;
}

}  // namespace

std::string_view to_string(Effect effect) {
  switch (effect) {
    case Effect::at_once:
      return "immediately";
    case Effect::new_clients:
      return "for new connections";
    case Effect::restart:
      return "after a restart";
    case Effect::file_only:
      return "after a restart, from the configuration file only";
  }
  return "";
}

Effect effect_of(std::string_view key) {
  const Key* row = find_key(key);
  return row == nullptr ? Effect::restart : row->effect;
}

bool is_secret(std::string_view key) {
  const std::string_view last = key.substr(key.rfind('.') + 1);
  if (is_definition_key(key) || key.starts_with("web.hook.")) return has_secret_level(key);
  // Headers carry the keys of services.
  if (matches("auth.http.*.headers.*", key)) return last != "content_type" && last != "content-type";
  return last.ends_with("cookie") || last == "password" || last.ends_with("_password") || last == "secret" ||
         matches("auth.*.proxy", key);
}

std::string_view scope_of(std::string_view key) {
  if (key.starts_with("zone.")) return "zone";
  return key.starts_with("listener.") ? "listener" : "node";
}

std::string_view group_of(std::string_view key) {
  const std::size_t dot = key.find('.');
  return dot == std::string_view::npos ? "access" : key.substr(0, dot);
}

std::string_view type_name(Type type) {
  switch (type) {
    case Type::flag:
      return "flag";
    case Type::boolean:
      return "boolean";
    case Type::integer:
      return "integer";
    case Type::real:
      return "number";
    case Type::duration_ms:
    case Type::duration_s:
    case Type::duration_or_integer:
      return "duration";
    case Type::bytes:
      return "size";
    case Type::percent:
      return "percent";
    case Type::word:
      return "word";
    case Type::address:
      return "address";
    default:
      return "string";
  }
}

std::string_view units_of(Type type) {
  switch (type) {
    case Type::duration_ms:
    case Type::duration_s:
    case Type::duration_or_integer:
      return "ms|s|m|h|d|w";
    case Type::bytes:
      return "KB|MB|GB";
    case Type::percent:
      return "%";
    default:
      return "";
  }
}

}  // namespace meshmq::config
