#pragma once
// Publishers that have to wait a moment.

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "broker/channel/world.hpp"

namespace meshmq::broker {

/// Publishers are not read for `pause_time`, then for as long as it takes until the next of their messages
/// finds the same client behind: so they go at its pace. Waits end by themselves, whatever becomes of the
/// client that caused them. That client is never paused: its acknowledgements stand behind what it publishes.
/// Thread rule: one owner.
class Pacing {
 public:
  explicit Pacing(World& world) : world_(world) {}

  /// The client feeds one that does not keep up, here or elsewhere.
  void slow_down(std::string_view client_id, Now now);
  /// While memory is short: this client has published so much.
  void count(Channel& channel, std::size_t bytes, Now now);
  /// The client is not read for `pause_time`.
  void pause(Channel& channel, Now now);
  void work(Now now);
  void tick(Now now);

 private:
  static constexpr Duration pause_time{100};

  struct Paused {
    ConnId conn;
    std::uint32_t generation = 0;
    TimePoint until{};
  };

  World& world_;
  std::vector<Paused> paused_;                                ///< the first one's wait is over first
  std::unordered_map<std::uint32_t, std::size_t> published_;  ///< bytes since the last tick, by ConnId
};

}  // namespace meshmq::broker
