#pragma once
// The member `changes` of a request that sets keys.

#include <boost/json/serialize.hpp>

#include "admin/context/configuration.hpp"
#include "rest/contract/body.hpp"

namespace meshmq::rest {

/// Text as it is, everything else as JSON writes it: 64, true.
inline admin::ConfigValues config_values_of(Body& body, bool may_be_empty = false) {
  admin::ConfigValues values;
  const auto* changes = body.find("changes");
  const auto* object = changes == nullptr ? nullptr : changes->if_object();
  if (object == nullptr || (object->empty() && !may_be_empty)) {
    body.fail(Code::bad_parameter, "changes must be a non-empty JSON object");
    return values;
  }
  for (const auto& [key, value] : *object) {
    const std::string text = value.is_null()     ? std::string()
                             : value.is_string() ? std::string(value.get_string())
                                                 : boost::json::serialize(value);
    values.emplace_back(std::string(key), text);
  }
  return values;
}

}  // namespace meshmq::rest
