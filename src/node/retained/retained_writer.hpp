#pragma once
// Retained messages of the whole cluster: limits, storing, cleaning.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/log.hpp"
#include "base/time.hpp"
#include "mqtt/message.hpp"
#include "node/contract/config.hpp"
#include "node/contract/fwd.hpp"
#include "node/retained/retained_store.hpp"

namespace meshmq::node {

/// Every node has all retained messages. One that exceeds a limit of this node is logged, and stored nowhere.
/// Thread rule: one owner.
class RetainedWriter {
 public:
  RetainedWriter(const Config& config, RetainedStore& store, SharedWriter& writer, Logger log)
      : config_(config), store_(store), writer_(writer), log_(log) {}

  /// For a client of this node. Returns the change number to wait for on disk; 0: there is none.
  std::uint64_t retain(const mqtt::MessagePtr& message, Now now);
  /// How many bytes this message would add to the retained messages.
  std::size_t growth(const mqtt::Message& message) const {
    const mqtt::MessagePtr old = store_.find(message.topic());
    const std::size_t before = old ? old->footprint() : 0;
    return message.payload().empty() || message.footprint() <= before ? 0 : message.footprint() - before;
  }
  /// Deletes the matching messages cluster-wide; returns how many.
  std::size_t clean(std::string_view filter, Now now);

 private:
  std::uint64_t write(const mqtt::MessagePtr& message, Now now);

  const Config& config_;
  RetainedStore& store_;
  SharedWriter& writer_;
  Logger log_;
};

}  // namespace meshmq::node
