#pragma once
// Evicts what durable queues hold beyond their default length when the node runs short of room.

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/journal_messages.hpp"

namespace meshmq::node {

/// Works in rounds: the workers measure their surplus, and the largest is cut until the shortage is over.
/// Thread rule: one owner.
class SurplusLimit final : public ControlPart {
 public:
  struct Usage {
    std::uint64_t queued_bytes = 0;
    std::uint64_t free_bytes = UINT64_MAX;  ///< of the disk
    std::uint64_t memory_mark = 0;          ///< 0: unknown
    std::uint64_t repeated_bytes = 0;       ///< queued, but stored only once

    std::uint64_t disk_bytes() const { return queued_bytes - repeated_bytes; }
  };
  /// Paged-out messages are indexed in memory: one is allowed for this many bytes of node.memory_mark.
  static constexpr std::uint64_t memory_per_message = 256;

  SurplusLimit(const Config& config, std::function<Usage()> usage,
               std::function<void(TrimSurplus)> ask_workers)
      : config_(config), usage_(std::move(usage)), ask_workers_(std::move(ask_workers)) {}

  /// The queues reach 90 % of node.session_store_max even without their surplus.
  bool is_exhausted() const { return exhausted_; }
  bool has_surplus() const { return surplus_.messages != 0; }
  /// The stored bytes that eviction cannot free. It is current while they exceed half of the free space.
  std::uint64_t unevictable_bytes() const;
  void handle(const SurplusGrew& m, Now now);
  void handle(const SurplusTrimmed& m, Now now);
  void write_rows(Now now) override;

 private:
  struct Excess {
    std::uint64_t bytes = 0;
    broker::Shortage shortage{};
  };

  std::uint64_t store_excess() const;
  Excess excess() const;
  void begin_round(TrimSurplus request);

  const Config& config_;
  std::function<Usage()> usage_;
  std::function<void(TrimSurplus)> ask_workers_;
  broker::Surplus surplus_;                   ///< as last measured, plus the messages added since
  std::optional<std::uint64_t> unevictable_;  ///< as last measured; none: there is no surplus
  std::size_t unanswered_ = 0;
  TimePoint next_round_{};
  bool exhausted_ = false;
};

}  // namespace meshmq::node
