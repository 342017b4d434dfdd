#pragma once
// How an AclTopic represents the filters of mosquitto's rules.

#include <string_view>

namespace meshmq::broker {

/// A prefix of AclTopic::filter, invalid in any real filter, distinguishes them from EMQ X's. They apply to
/// messages: a leading wildcard does not match `$`, and a deny rule denies every subscription that could
/// receive a denied message. This prefix marks a `topic` line.
inline constexpr char message_filter = '\1';
/// Marks a `pattern` line, in which `%c` and `%u` may appear anywhere.
inline constexpr char message_pattern = '\2';

inline bool is_of_messages(std::string_view filter) {
  return filter.starts_with(message_filter) || filter.starts_with(message_pattern);
}

}  // namespace meshmq::broker
