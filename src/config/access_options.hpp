#pragma once
// Access by what lies outside the node, in the words of the keys: src/access reads and asks.

#include <functional>
#include <map>
#include <string>

#include "config/value.hpp"

namespace meshmq::config {

struct Access {
  std::string acl_file;  ///< empty: the default rules
  /// Keys of backends (backend_schema.cpp) that are set or have a default, by their whole names.
  std::map<std::string, Value, std::less<>> backends;
};

}  // namespace meshmq::config
