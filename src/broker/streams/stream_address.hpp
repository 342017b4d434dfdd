#pragma once
// Parses `$stream/NAME[@OFFSET][/FILTER]`.

#include <optional>
#include <string>
#include <string_view>

#include "broker/contract/streams/stream_reports.hpp"

namespace meshmq::broker {

inline constexpr std::string_view stream_prefix = "$stream/";

/// The parts borrow from the subscription, and are not validated.
struct StreamAddress {
  std::string_view name{};
  std::optional<std::string_view> offset{};
  std::optional<std::string_view> filter{};
};
std::optional<StreamAddress> parse_stream_address(std::string_view subscription);

/// The first time to read: `earliest`, Unix microseconds, or a negative duration. `latest` is `stream_end`.
std::optional<StreamTime> parse_stream_offset(std::string_view text, WallMillis now);

/// A reader's filter with its mountpoint. Returns nothing if the filter is invalid, or matches a topic that
/// `stream_filter` does not.
std::optional<std::string> filter_within_stream(std::string_view stream_filter,
                                                std::optional<std::string_view> wanted,
                                                std::string_view mountpoint);

}  // namespace meshmq::broker
