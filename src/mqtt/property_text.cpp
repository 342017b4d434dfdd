#include "mqtt/property_text.hpp"

#include "mqtt/properties.hpp"
#include "mqtt/property_traits.hpp"
#include "mqtt/utf8.hpp"

namespace meshmq::mqtt {

bool has_printable_text(std::string_view properties) {
  for (const Property& property : PropertyList(properties)) {
    const PropertyType type = traits_of(property.id).type;
    if (type != PropertyType::text && type != PropertyType::pair) continue;
    if (check_name(property.bytes) != NameText::valid) return false;
    if (type == PropertyType::pair && check_name(property.key) != NameText::valid) return false;
  }
  return true;
}

}  // namespace meshmq::mqtt
