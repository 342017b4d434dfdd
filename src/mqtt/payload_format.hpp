#pragma once
// [MQTT5 3.3.2.3.2] Validation of a payload against its payload format indicator.

#include <string_view>

namespace meshmq::mqtt {

/// Returns false if the properties declare the payload as UTF-8 and it is not. NUL is allowed, because a
/// payload is not an MQTT string.
bool keeps_payload_format(std::string_view properties, std::string_view payload);

}  // namespace meshmq::mqtt
