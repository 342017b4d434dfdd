#pragma once
// The names of lanes: the durable sessions that hold the backlog of a sink, a queue or a stream.

#include <cstdint>
#include <string>
#include <string_view>

namespace meshmq::broker {

/// A lane's name is both its client id and its only topic. No client can use it, because of the NUL
/// [MQTT-1.5.4-2].
inline constexpr std::string_view lane_prefix{"$\0sink/", 7};

/// A queue's lane also subscribes to the queue's filter.
inline constexpr std::string_view queue_lane_prefix{"$\0queue/", 8};
/// So does that of a stream.
inline constexpr std::string_view stream_lane_prefix{"$\0history/", 10};
/// Precedes the filter of a full queue, among the filters whose publishers are refused.
inline constexpr std::string_view full_queue_prefix{"$\0full/", 7};

constexpr bool is_queue_lane(std::string_view name) {
  return name.starts_with(queue_lane_prefix);
}
constexpr bool is_stream_lane(std::string_view name) {
  return name.starts_with(stream_lane_prefix);
}
constexpr bool is_sink_lane(std::string_view name) {
  return name.starts_with(lane_prefix);
}
constexpr bool is_lane(std::string_view name) {
  return name.starts_with('$') && (is_sink_lane(name) || is_queue_lane(name) || is_stream_lane(name));
}

inline std::string queue_lane(std::string_view id) {
  return std::string(queue_lane_prefix).append(id);
}
inline std::string stream_lane(std::string_view id) {
  return std::string(stream_lane_prefix).append(id);
}
inline std::string dead_letter_lane(std::string_view id) {
  return queue_lane(id).append("/dead");
}

/// `resource` must not contain a wildcard.
inline void write_lane_name(std::string& out, std::string_view resource, std::uint16_t index) {
  out.assign(lane_prefix).append(resource).append("/").append(std::to_string(index));
}

constexpr std::string_view resource_of_lane(std::string_view lane) {
  return lane.substr(lane_prefix.size(), lane.rfind('/') - lane_prefix.size());
}

constexpr std::uint16_t index_of_lane(std::string_view lane) {
  std::uint16_t index = 0;
  for (const char digit : lane.substr(lane.rfind('/') + 1))
    index = static_cast<std::uint16_t>(index * 10 + (digit - '0'));
  return index;
}

}  // namespace meshmq::broker
