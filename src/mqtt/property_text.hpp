#pragma once
// [MQTT5 1.5.4] Characters in properties for which a subscriber may close its connection.

#include <string_view>

namespace meshmq::mqtt {

/// Whether the strings among the encoded properties are free of control characters and noncharacters.
bool has_printable_text(std::string_view properties);

}  // namespace meshmq::mqtt
