#pragma once
// Filters of mosquitto's rules, in an AclTopic.

#include <string_view>

namespace meshmq::broker {

/// A mark at the front of AclTopic::filter, which no filter can hold, tells them from EMQ X's. They mean
/// messages: a wildcard at the front takes no `$`, and what is forbidden forbids each subscription that would
/// bring some of it. `topic`
inline constexpr char message_filter = '\1';
/// `pattern`: `%c` and `%u` may be anywhere.
inline constexpr char message_pattern = '\2';

inline bool is_of_messages(std::string_view filter) {
  return filter.starts_with(message_filter) || filter.starts_with(message_pattern);
}

}  // namespace meshmq::broker
