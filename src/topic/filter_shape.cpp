#include "topic/filter_shape.hpp"

#include "base/bytes.hpp"

namespace meshmq::topic {

namespace {

/// Moves `at` behind the level's separator, which is beyond the topic's size for the last one.
std::string_view next_level(std::string_view topic, std::size_t& at) {
  const std::string_view rest = topic.substr(at);
  const std::string_view level = rest.substr(0, rest.find('/'));
  at += level.size() + 1;
  return level;
}

}  // namespace

std::optional<FilterShape> FilterShape::of(std::string_view filter) {
  FilterShape shape;
  for (std::size_t at = 0; at <= filter.size();) {
    const std::string_view level = next_level(filter, at);
    if (level == "#" && at > filter.size()) {
      shape.open_ = true;
      return shape;
    }
    if (shape.levels_ == levels_max) return std::nullopt;
    if (level == "+") shape.plus_ |= static_cast<std::uint16_t>(1U << shape.levels_);
    ++shape.levels_;
  }
  return shape.plus_ != 0 ? std::optional(shape) : std::nullopt;
}

std::string_view FilterShape::filter_for(std::string_view name, std::span<char> buffer) const {
  // [MQTT-4.7.2-1]
  if (name.empty() || (name.front() == '$' && begins_with_wildcard())) return {};
  std::size_t size = 0;
  const auto append = [&](std::string_view level) {
    if (size + level.size() > buffer.size()) return false;
    if (size != 0) buffer[size - 1] = '/';
    put_bytes(buffer.data() + size, level);
    size += level.size() + 1;
    return true;
  };
  std::size_t at = 0;
  for (unsigned i = 0; i < levels_; ++i) {
    if (at > name.size()) return {};
    const std::string_view level = next_level(name, at);
    if (!append(is_plus(i) ? "+" : level)) return {};
  }
  // [MQTT5 4.7.1.2] `#` includes the parent level.
  const bool matches = open_ ? append("#") : at > name.size();
  return matches ? std::string_view(buffer.data(), size - 1) : std::string_view();
}

}  // namespace meshmq::topic
