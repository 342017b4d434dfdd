#pragma once
// What the lane of a stream stores besides its messages: docs/wire/streams-v1.md.

#include <cstdint>
#include <map>

#include "base/bytes.hpp"
#include "broker/contract/streams/stream_reports.hpp"

namespace meshmq::broker {

/// Identifies one period in which one worker appends to a stream. It is random.
using StreamEpoch = std::uint64_t;

struct StreamState {
  /// Older epochs are known only from their messages.
  static constexpr std::size_t stored_epochs_max = 16;

  std::uint64_t revision = 0;  ///< random for a new lane; changes when a merge inserts messages
  StreamTime reserved = 0;     ///< no message is later, so the next owner can append before it has read any
  /// A version vector: the lane has had all messages of each epoch up to this time.
  std::map<StreamEpoch, StreamTime> epochs{};
  StreamEpoch current = 0;  ///< not stored; 0: the lane has just arrived

  void write(ByteWriter& w) const;
  void read(ByteReader& r);
};

}  // namespace meshmq::broker
