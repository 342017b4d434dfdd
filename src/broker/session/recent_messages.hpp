#pragma once
// The ids of the messages that a worker has dispatched last.

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

#include "base/time.hpp"
#include "broker/session/watermarks.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

/// Counts the messages that a worker has dispatched. When it wraps, an old position can pass for a recent
/// one, which only hides some messages.
using DispatchPosition = std::uint32_t;

/// Hot path: one store per message.
class RecentMessages {
 public:
  static constexpr std::size_t capacity = 4096;

  struct Entry {
    std::uint64_t id = 0;
    TimePoint at{};
    mqtt::QoS qos{};
    bool sequenced = false;
    bool one_filter = false;
    /// The hash of the one filter that it matched, or the union of the signatures of several.
    std::uint32_t filters = 0;
  };

  /// Up to three bits, for a Bloom filter.
  static std::uint32_t signature(std::uint32_t filter_hash) {
    return 1U << (filter_hash & 31) | 1U << (filter_hash >> 5 & 31) | 1U << (filter_hash >> 10 & 31);
  }

  void add(const mqtt::Message& message, TimePoint now, std::uint32_t filters = UINT32_MAX,
           bool one_filter = false) {
    ring_[end_++ % capacity] = {message.id(), now, message.qos(), message.sequenced(), one_filter, filters};
  }
  DispatchPosition begin() const { return end_ - DispatchPosition{capacity}; }
  /// The position of the next message.
  DispatchPosition end() const { return end_; }
  DispatchPosition later_of(DispatchPosition a, DispatchPosition b) const {
    return end_ - std::min(end_ - a, end_ - b);
  }
  /// Calls visit(Entry) for the messages from `first` on, except those that `skipped` covers; it may be null.
  template <class Visit>
  void since(DispatchPosition first, const MessageCut* skipped, Visit&& visit) const {
    for (DispatchPosition at = later_of(first, begin()); at != end_; ++at) {
      const Entry& entry = ring_[at % capacity];
      const bool is_skipped = skipped != nullptr && entry.sequenced && skipped->covers(entry.id);
      if (entry.id != 0 && !is_skipped) visit(entry);
    }
  }

 private:
  std::array<Entry, capacity> ring_{};
  DispatchPosition end_ = 0;
};

}  // namespace meshmq::broker
