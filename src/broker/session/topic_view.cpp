#include "broker/session/topic_view.hpp"

#include "topic/placeholders.hpp"

namespace meshmq::broker {

std::optional<std::string> expand_mountpoint(std::string_view pattern, std::string_view client_id,
                                             std::string_view username, topic::AttributesView attributes) {
  auto result = topic::put_names(pattern, {client_id, username}, attributes);
  constexpr std::size_t room_for_topics = 1024;
  if (result && result->size() > ShortString::bytes_max - room_for_topics) return std::nullopt;
  // A client named `$SYS` must not be mounted among the system topics.
  // A missing attribute stays `${...}`, which is no system topic.
  if (result && result->starts_with('$') && !result->starts_with("${") && topic::starts_with_name(pattern))
    return std::nullopt;
  return result;
}

}  // namespace meshmq::broker
