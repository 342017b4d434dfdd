#pragma once
// Tells occasional publishers from those that may be limited by their acknowledgements.

#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <string_view>
#include <utility>

#include "base/hash.hpp"
#include "base/time.hpp"

namespace meshmq::node {

/// A publisher is occasional if it has been silent for ten commit delays. Delaying only those costs no
/// publisher more than a tenth of its rate. Thread rule: one owner.
class PublisherPace {
 public:
  static constexpr std::size_t publishers_max = 4096;

  explicit PublisherPace(Duration commit_delay) : silence_(10 * commit_delay) {}

  /// Records a message. Returns whether its publisher is known to be occasional.
  bool note(std::string_view client_id, TimePoint now) {
    if (now >= next_sweep_) {
      erase_if(busy_until_, [now](const auto& entry) { return entry.second <= now; });
      next_sweep_ = now + silence_;
    }
    if (busy_until_.size() >= publishers_max) return false;
    return std::exchange(busy_until_[hash_bytes(client_id)], now + silence_) <= now;
  }

 private:
  const Duration silence_;
  boost::unordered_flat_map<std::uint64_t, TimePoint> busy_until_;  ///< by hash of the client ID
  TimePoint next_sweep_{};
};

}  // namespace meshmq::node
