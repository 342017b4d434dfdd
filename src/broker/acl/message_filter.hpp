#pragma once
// How an AclTopic represents the filters of mosquitto's rules.

#include <string_view>

namespace meshmq::broker {

/// A prefix of AclTopic::filter, a byte that UTF-8 lacks, distinguishes them from EMQ X's. They apply to
/// messages: a leading wildcard does not match `$`, and a deny rule denies every subscription that could
/// receive a denied message. This prefix marks a `topic` line.
inline constexpr char message_filter = '\xF8';
/// Marks a `pattern` line, in which `%c` and `%u` may appear anywhere.
inline constexpr char message_pattern = '\xF9';
/// Matches only what it covers entirely, also in a deny rule. A leading wildcard matches `$`.
inline constexpr char covering_filter = '\xFA';
/// Denies every filter that has a wildcard. Its text is only shown.
inline constexpr char any_wildcard = '\xFB';
/// Denies whatever begins with its text.
inline constexpr char text_prefix = '\xFC';

inline bool is_marked(std::string_view filter) {
  return !filter.empty() && filter.front() >= message_filter && filter.front() <= text_prefix;
}
/// Whether its mark rules out placeholders.
inline bool is_verbatim(std::string_view filter) {
  return is_marked(filter) && filter.front() != message_pattern;
}

}  // namespace meshmq::broker
