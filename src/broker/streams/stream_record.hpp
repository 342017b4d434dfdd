#pragma once
// A message as a stream stores it.

#include <optional>
#include <string_view>

#include "base/node_time.hpp"
#include "broker/session/stream_state.hpp"

namespace meshmq::broker {

struct StreamStamp {
  StreamEpoch epoch = 0;
  StreamTime ts = 0;
};

/// A record keeps the topic and ID of its message, so that moves and merges recognize duplicates. Its header
/// replaces the publisher, and holds the expiry, so that the lane never drops a record by itself.
mqtt::MessagePtr make_stream_record(const mqtt::Message& message, StreamStamp stamp);
/// Returns nothing if the message is not a record.
std::optional<StreamStamp> stamp_of_record(const mqtt::Message& message);
bool is_record_from(const mqtt::Message& record, std::string_view client_id);
/// The message for a reader, with the user property `ts`; nullptr if it has expired.
mqtt::MessagePtr replay_record(const StreamMessage& stored, const NodeTime& time, WallMillis now);

}  // namespace meshmq::broker
