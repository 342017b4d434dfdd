#pragma once
// Backpressure on publishers.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "broker/channel/world.hpp"

namespace meshmq::broker {

/// Reading from a publisher pauses for `pause_time`, and again whenever one of its messages finds the
/// subscriber still behind, so it slows to the subscriber's pace. Pauses end by themselves, whatever happens
/// to the subscriber. The subscriber itself is never paused: its acknowledgements are queued behind its own
/// publishes. Thread rule: one owner.
class Pacing {
 public:
  explicit Pacing(World& world) : world_(world) {}

  /// The client publishes to a slow subscriber, here or elsewhere.
  void slow_down(std::string_view client_id, Now now);
  /// Under memory pressure: records the bytes that this client has published.
  void count(Channel& channel, std::size_t bytes, Now now);
  /// A rule has decompressed a payload of this client from `sent` to `inflated` bytes. Each MiB beyond
  /// `ordinary_ratio` within a tick costs the client one `pause_time`.
  void charge_inflated(const Session& publisher, std::size_t sent, std::size_t inflated, Now now);
  /// Charges all inflated bytes to the client's rate limit.
  std::function<void(const Channel&, std::size_t bytes, Now)> on_inflated;
  /// Pauses reading from the client, unless it is paused already.
  void pause(Channel& channel, Now now, Duration length = pause_time);
  void work(Now now);
  void tick(Now now);

 private:
  static constexpr Duration pause_time{100};
  /// Batches of readings compress by less. Up to this ratio, the network limits the work of a client.
  static constexpr std::size_t ordinary_ratio = 64;

  struct Paused {
    ConnId conn;
    std::uint32_t generation = 0;
    TimePoint until{};
  };

  World& world_;
  std::vector<Paused> paused_;                                ///< ordered by the end of the pause
  std::unordered_map<std::uint32_t, std::size_t> published_;  ///< bytes since the last tick, by ConnId
  std::unordered_map<std::uint32_t, std::size_t> inflated_;   ///< likewise
};

}  // namespace meshmq::broker
