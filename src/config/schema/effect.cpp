#include "config/schema/effect.hpp"

#include "config/schema/schema.hpp"

namespace meshmq::config {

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
