#pragma once
// What the control thread needs from the shell to write to sinks.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/strong_id.hpp"
#include "mqtt/message.hpp"
#include "rule/contract/definitions.hpp"

namespace meshmq::node {

using SinkWriteId = StrongId<struct SinkWriteIdTag, std::uint64_t>;

struct SinkWrite {
  std::uint16_t lane = 0;
  std::vector<mqtt::MessagePtr> records{};
  /// For each record, whether later ones are written although it has failed twice. It may be empty.
  std::vector<bool> skippable{};
  bool was_parked = false;           ///< the records are likely to fail again
  bool may_detach = false;           ///< the destination may send interim results
  std::uint64_t serial = 0;          ///< identifies the write within its lane
  bool is_repetition = false;        ///< the records are those of a BatchResult::kept_together
  std::uint32_t batch_failures = 0;  ///< every record has been in at least this many batches that failed
};

/// Never calls back from within a call.
class SinkPort {
 public:
  virtual ~SinkPort() = default;
  /// This node runs a lane of the resource, or the resource has changed. Connects to the destination, and
  /// reports its state through Integration::set_connected() from now on.
  virtual void open(const rule::Resource& resource) = 0;
  /// The outstanding batches of one lane, or of all, end once their running requests have ended.
  virtual void drain(const std::string& /*resource*/, std::optional<std::uint16_t> /*lane*/) {}
  virtual void close(const std::string& resource) = 0;
  /// Writes a batch of rule::Record. A lane has at most one without a result. Integration::written() gets
  /// one final result within a bounded time, also if the resource is closed or opened again meanwhile.
  virtual void write(SinkWriteId id, const std::string& resource, SinkWrite batch) = 0;
};

}  // namespace meshmq::node
