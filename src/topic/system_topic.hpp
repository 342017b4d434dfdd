#pragma once
// [MQTT5 4.7.2] `$SYS/...`: the topics on which nodes publish their status.

#include <string_view>

namespace meshmq::topic {

/// Whether a topic or filter is below `$SYS`. On the hot path.
inline bool is_system(std::string_view topic) {
  return topic.starts_with("$SYS") && (topic.size() == 4 || topic[4] == '/');
}

/// The default topics of dead letters are below it.
inline constexpr std::string_view sinks_prefix = "$SYS/sinks/";

}  // namespace meshmq::topic
