#include "broker/streams/stream_address.hpp"

#include <charconv>

#include "base/quantity.hpp"
#include "broker/acl/topic_match.hpp"
#include "topic/filter.hpp"

namespace meshmq::broker {

std::optional<StreamAddress> parse_stream_address(std::string_view subscription) {
  if (!subscription.starts_with(stream_prefix)) return std::nullopt;
  StreamAddress address{subscription.substr(stream_prefix.size())};
  const auto split_off = [&](char separator, std::optional<std::string_view>& rest) {
    const std::size_t at = address.name.find(separator);
    if (at != std::string_view::npos) rest = address.name.substr(at + 1);
    address.name = address.name.substr(0, at);
  };
  split_off('/', address.filter);
  split_off('@', address.offset);
  return address;
}

std::optional<StreamTime> parse_stream_offset(std::string_view text, WallMillis now) {
  if (text == "earliest") return 0;
  if (text == "latest") return stream_end;
  if (text.starts_with('-')) {
    const std::int64_t age = parse_duration(text.substr(1), 1).value_or(-1);
    return age < 0 ? std::nullopt : std::optional(stream_time(now - age));
  }
  StreamTime time = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), time);
  if (error != std::errc() || end != text.data() + text.size() || time >= stream_end) return std::nullopt;
  return time;
}

std::optional<std::string> filter_within_stream(std::string_view stream_filter,
                                                std::optional<std::string_view> wanted,
                                                std::string_view mountpoint) {
  if (!wanted && !stream_filter.starts_with(mountpoint)) return std::nullopt;
  const std::string_view own = wanted ? *wanted : stream_filter.substr(mountpoint.size());
  std::string filter = std::string(mountpoint).append(own);
  if (!topic::is_valid_filter(own) || !topic::is_valid_filter(filter) || filter.starts_with('$') ||
      !acl_filter_takes(stream_filter, filter, true))
    return std::nullopt;
  return filter;
}

}  // namespace meshmq::broker
