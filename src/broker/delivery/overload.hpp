#pragma once
// Backpressure: slow subscribers, and the publishers that must pause for them.

#include <cstdint>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/hash.hpp"
#include "base/time.hpp"
#include "broker/contract/ports.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

/// Delivery records them during an iteration and Pacing acts at its end, because no connection may be closed
/// during a dispatch. Thread rule: one owner.
class Overload {
 public:
  /// A publisher that is to pause.
  struct Producer {
    std::string client_id;
    std::uint16_t origin = 0;  ///< mqtt::Message::origin()
  };

  void feeds(const mqtt::Message& message, Now now) {
    if (message.publisher().empty()) return;
    TimePoint& told = told_[hash_bytes(message.publisher())];
    if (told > now.mono) return;
    told = now.mono + told_for;
    producers_.push_back({std::string(message.publisher()), message.origin()});
  }
  /// Publishers have waited long enough for this subscriber.
  void gives_up(ConnId reader) {
    if (readers_.empty() || readers_.back() != reader) readers_.push_back(reader);
  }

  bool any() const { return !producers_.empty() || !readers_.empty(); }
  std::vector<Producer> take_producers() { return std::exchange(producers_, {}); }
  std::vector<ConnId> take_readers() { return std::exchange(readers_, {}); }
  void tick(Now now) {
    if (told_.empty()) return;
    std::erase_if(told_, [&](const auto& item) { return item.second <= now.mono; });
  }

 private:
  /// Messages that were in transit when a publisher was paused do not pause it again.
  static constexpr Duration told_for{50};

  std::vector<Producer> producers_;
  std::vector<ConnId> readers_;
  std::unordered_map<std::uint64_t, TimePoint> told_;  ///< by the hash of the publisher's id
};

}  // namespace meshmq::broker
