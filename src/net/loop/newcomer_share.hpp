#pragma once
// How many clients one event-loop iteration accepts, or admits after a backend's response.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

namespace meshmq::net {

/// A turn takes one, because connected clients wait meanwhile. It takes more where other work makes turns
/// long anyway: a busy worker would otherwise leave its backlog waiting. Thread rule: one owner.
class NewcomerShare {
 public:
  std::uint64_t take(std::uint64_t now_us) {
    const std::uint64_t waited_us = now_us - std::exchange(used_up_at_us_, std::nullopt).value_or(now_us);
    return std::clamp(waited_us / wait_per_accept_us, accepts_min, accepts_max);
  }
  /// Notes that more clients may be waiting.
  void used_up(std::uint64_t now_us) { used_up_at_us_ = now_us; }

 private:
  static constexpr std::uint64_t accepts_min = 1;
  static constexpr std::uint64_t accepts_max = 64;
  /// This is more than the work that a plain client brings, so a storm does not raise its own share.
  static constexpr std::uint64_t wait_per_accept_us = 250;

  std::optional<std::uint64_t> used_up_at_us_;
};

}  // namespace meshmq::net
