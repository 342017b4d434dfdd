#pragma once
// Access by what lies outside the node, in the words of the keys: src/access reads and asks.

#include <functional>
#include <map>
#include <set>
#include <string>

#include "config/contract/value.hpp"

namespace meshmq::config {

struct Access {
  std::string acl_file;  ///< empty: the default rules
  bool acl_file_enabled = true;
  bool acl_requires_rules = false;
  bool acl_strict_patterns = false;
  std::string acl_copy;                           ///< cluster.acl_copy
  std::string users_file;                         ///< auth.mnesia.bootstrap_file
  bool users_file_has_hashes = false;             ///< auth.mnesia.bootstrap_type
  std::string api_keys_file;                      ///< management.bootstrap_apps_file
  std::string bans_file;                          ///< banned.bootstrap_file
  std::string dynsec_file;                        ///< auth.dynsec.bootstrap_file
  std::map<std::string, std::string> attributes;  ///< client_attrs.*: expressions by name
  bool attributes_prefer_sql = false;             ///< mqtt.client_attrs_language
  bool ignores_unsupported_emqx_settings = false;
  /// Keys of backends (backend_schema.cpp) that are set or have a default, by their whole names.
  std::map<std::string, Value, std::less<>> backends;
  std::set<std::string, std::less<>> named_backends;  ///< those of which a key is set
  std::set<std::string, std::less<>> disabled_backends;
  std::map<std::string, std::string> preconditions;  ///< by the name of the backend
  std::map<std::string, std::string> zone_aliases;   ///< by the name of the zone
};

}  // namespace meshmq::config
