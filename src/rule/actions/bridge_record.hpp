#pragma once
// A message that waits in the queue of an MQTT bridge.

#include <optional>

#include "base/time.hpp"
#include "mqtt/packet.hpp"
#include "rule/contract/record.hpp"

namespace meshmq::rule {

struct BridgeRecord {
  mqtt::Publish publish{};    ///< topic, payload, properties, QoS and retain flag; the views are borrowed
  WallMillis expires_at = 0;  ///< 0: never

  /// Under its own topic.
  static BridgeRecord of(const mqtt::Message& message);
  /// Nothing if the record is for another kind of destination.
  static std::optional<BridgeRecord> read(const Record& record);
  void write(RecordWriter& out) const;
};

}  // namespace meshmq::rule
