#pragma once
// The control message that offers hints to the sessions of a node.

#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "broker/journal/journal_rows.hpp"
#include "node/contract/envelope.hpp"

namespace meshmq::node {

/// HintReplay::take() reads it.
class HintBatch {
 public:
  /// No client can publish to it [MQTT-1.5.4-2].
  static constexpr std::string_view topic{"$\0late", 6};

  /// The time lets another node convert the messages' times to its own clock.
  explicit HintBatch(WallMillis made_at) : made_at_(made_at) {
    ByteWriter(payload_).u64(static_cast<std::uint64_t>(made_at));
  }

  void add(const broker::JournalHint& hint) { ByteWriter(payload_).bytes32(hint_value(hint)); }
  std::size_t bytes() const { return payload_.size(); }
  Envelope envelope() const {
    return {mqtt::Message::make(
        {.topic = topic, .payload = payload_, .qos = mqtt::QoS::at_least_once, .created_at = made_at_})};
  }

 private:
  WallMillis made_at_;
  std::string payload_;
};

}  // namespace meshmq::node
