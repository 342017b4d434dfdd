#pragma once
// Which topics leave a session's queue before others: zone.*.mqueue_priorities.

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

#include "base/hash.hpp"

namespace meshmq::broker {

/// Topic names, not filters, with priorities from 0 to 255; higher ones go first. Nearly always empty.
class QueuePriorities {
 public:
  /// Values of zone.*.mqueue_default_priority, for topics that are not listed.
  static constexpr std::uint16_t lowest = 0;
  static constexpr std::uint16_t highest = 256;

  void set(std::string topic, std::uint8_t priority) { topics_[std::move(topic)] = priority; }
  void set_default(std::uint16_t priority) { default_ = priority; }
  bool empty() const { return topics_.empty(); }
  bool names(std::string_view topic) const {
    return !topics_.empty() && topics_.find(topic) != topics_.end();
  }
  /// Adds the topics of `other` that are not listed here.
  void add(const QueuePriorities& other) { topics_.insert(other.topics_.begin(), other.topics_.end()); }
  std::uint16_t of(std::string_view topic) const {
    if (topics_.empty()) return lowest;
    const auto it = topics_.find(topic);
    return it == topics_.end() ? default_ : it->second;
  }

 private:
  std::unordered_map<std::string, std::uint16_t, StringHash, std::equal_to<>> topics_;
  std::uint16_t default_ = lowest;
};

}  // namespace meshmq::broker
