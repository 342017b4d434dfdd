#include "rule/actions/registry.hpp"

#include <algorithm>
#include <vector>

#include "destinations/list.hpp"

namespace meshmq::rule {

#define MESHMQ_DECLARE_TYPE(folder) ResourceType folder##_type();
#define MESHMQ_MAKE_TYPE(folder) folder##_type(),
MESHMQ_DESTINATIONS(MESHMQ_DECLARE_TYPE)

std::span<const ResourceType> resource_types() {
  static const std::vector<ResourceType> types = {MESHMQ_DESTINATIONS(MESHMQ_MAKE_TYPE)};
  return types;
}

const ResourceType* find_resource_type(std::string_view name) {
  const auto types = resource_types();
  const auto found =
      std::find_if(types.begin(), types.end(), [&](const auto& type) { return type.name == name; });
  return found == types.end() ? nullptr : &*found;
}

}  // namespace meshmq::rule
