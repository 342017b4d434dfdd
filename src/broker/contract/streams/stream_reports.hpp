#pragma once
// What operators see of a stream.

#include <cstdint>
#include <string>
#include <vector>

#include "mqtt/message.hpp"

namespace meshmq::broker {

/// When a message was appended, in Unix microseconds. It is unique within a stream.
using StreamTime = std::uint64_t;
inline constexpr StreamTime stream_end = INT64_MAX;

constexpr StreamTime stream_time(WallMillis wall) {
  return wall <= 0 ? 0 : static_cast<StreamTime>(wall) * 1000;
}

/// The totals restart when the stream moves.
struct StreamStats {
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;
  std::uint64_t readers = 0;
  StreamTime first_ts = 0;  ///< 0 while the stream is empty or is being indexed
  StreamTime last_ts = 0;
  std::uint64_t trimmed = 0;    ///< messages dropped early for lack of space
  std::uint64_t skipped = 0;    ///< messages not appended for lack of space
  std::uint64_t overtaken = 0;  ///< times that a reader's position was dropped

  friend bool operator==(const StreamStats&, const StreamStats&) = default;
};

struct StreamMessage {
  StreamTime ts = 0;
  mqtt::MessagePtr message{};
};

struct StreamQuery {
  std::string lane{};
  std::string filter{};
  StreamTime since = 0;
  StreamTime until = stream_end;  ///< inclusive
  std::size_t limit = 0;
};

struct StreamExcerpt {
  std::vector<StreamMessage> messages{};
  StreamTime next = 0;  ///< the `since` of the next query
  bool has_more = true;
};

}  // namespace meshmq::broker
