#pragma once
// EMQ X's delayed publish: `$delayed/<when>/<topic>`.

#include <optional>
#include <string_view>

#include "base/time.hpp"

namespace meshmq::topic {

struct DelayedTopic {
  std::string_view topic;  ///< the target topic; borrowed
  WallMillis due = 0;
};

/// The longest delay, in seconds.
inline constexpr WallMillis delay_s_max = 4'294'967;

/// Whether the topic starts with `$delayed/`. On the hot path.
inline bool is_delayed(std::string_view topic) {
  return topic.starts_with("$delayed/");
}
/// Parses a delayed topic. A `when` below delay_s_max is seconds from now; otherwise it is a Unix time, which
/// may be past. Returns nothing if `when` is invalid or too far ahead, or the rest is not a topic or is
/// itself delayed.
std::optional<DelayedTopic> parse_delayed(std::string_view topic, WallMillis now);

/// The target topic, whatever `when` is. ACL rules are checked against it.
std::string_view final_topic(std::string_view topic);

}  // namespace meshmq::topic
