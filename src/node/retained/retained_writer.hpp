#pragma once
// Retained messages of the whole cluster: limits, storing, cleaning.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/log.hpp"
#include "base/time.hpp"
#include "mqtt/message.hpp"
#include "node/contract/config.hpp"
#include "node/retained/retained_store.hpp"
#include "node/tables/shared_writer.hpp"

namespace meshmq::node {

/// Every node has all of them. What a limit of this node refuses is not stored anywhere, with a line in the
/// log. Thread rule: one owner.
class RetainedWriter {
 public:
  RetainedWriter(const Config& config, RetainedStore& store, SharedWriter& writer, Logger log)
      : config_(config), store_(store), writer_(writer), log_(log) {}

  /// From a client of this node. Returns the number of its change for the disk; 0: nothing to wait for.
  std::uint64_t retain(const mqtt::MessagePtr& message, Now now);
  /// By how many bytes what is retained would grow.
  std::size_t growth(const mqtt::Message& message) const {
    const mqtt::MessagePtr old = store_.find(message.topic());
    const std::size_t before = old ? old->footprint() : 0;
    return message.payload().empty() || message.footprint() <= before ? 0 : message.footprint() - before;
  }
  /// Deletes cluster-wide what matches; returns how many.
  std::size_t clean(std::string_view filter, Now now);

 private:
  std::uint64_t write(const mqtt::MessagePtr& message, Now now);

  const Config& config_;
  RetainedStore& store_;
  SharedWriter& writer_;
  Logger log_;
};

}  // namespace meshmq::node
