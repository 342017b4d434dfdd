#include "topic/reserved.hpp"

#include <array>
#include <string>

#include "topic/delayed_topic.hpp"

namespace meshmq::topic {

namespace {

constexpr std::array<std::string_view, 3> reserved_levels = {"$SYS", "$delayed", "$events"};

}  // namespace

ReservedPrefixes ReservedPrefixes::used_by(std::string_view topic) {
  ReservedPrefixes used;
  if (!topic.starts_with('$')) return used;
  for (const std::string_view name : {topic, final_topic(topic)}) {
    for (std::size_t i = 0; i < reserved_levels.size(); ++i) {
      if (name.substr(0, name.find('/')) == reserved_levels[i]) used.bits_ |= 1U << i;
    }
  }
  return used;
}

ReservedPrefixes ReservedPrefixes::named_in(std::string_view text, std::string_view lead) {
  ReservedPrefixes named;
  for (std::size_t i = 0; i < reserved_levels.size(); ++i) {
    if (text.find(std::string(lead).append(reserved_levels[i])) != std::string_view::npos)
      named.bits_ |= 1U << i;
  }
  return named;
}

}  // namespace meshmq::topic
