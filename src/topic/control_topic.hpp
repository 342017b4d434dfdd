#pragma once
// The topics of mosquitto's dynamic security.

#include <string_view>

namespace meshmq::topic {

inline constexpr std::string_view command_topic = "$CONTROL/dynamic-security/v1";
inline constexpr std::string_view command_response_topic = "$CONTROL/dynamic-security/v1/response";

inline bool is_control(std::string_view topic) {
  return topic.starts_with("$CONTROL/");
}

}  // namespace meshmq::topic
