#include "rule/actions/registry.hpp"

#include <algorithm>
#include <vector>

#include "rule/actions/databases.hpp"
#include "rule/actions/influxdb.hpp"
#include "rule/actions/mqtt_bridge.hpp"
#include "rule/actions/web_hook.hpp"

namespace meshmq::rule {

std::span<const ResourceType> resource_types() {
  static const std::vector<ResourceType> types = {mongo_type(),    mysql_type(),   pgsql_type(),
                                                  redis_type(),    kafka_type(),   mqtt_bridge_type(),
                                                  influxdb_type(), web_hook_type()};
  return types;
}

const ResourceType* find_resource_type(std::string_view name) {
  const auto types = resource_types();
  const auto found =
      std::find_if(types.begin(), types.end(), [&](const auto& type) { return type.name == name; });
  return found == types.end() ? nullptr : &*found;
}

const ResourceType* resource_type_of_action(std::string_view action) {
  for (const ResourceType& type : resource_types()) {
    if (find_action_type(type, action) != nullptr) return &type;
  }
  return nullptr;
}

const ActionType* find_action_type(const ResourceType& type, std::string_view name) {
  for (const ActionType& action : type.actions) {
    if (action.name == name) return &action;
  }
  return nullptr;
}

}  // namespace meshmq::rule
