#pragma once
// Whether a worker's thread rests for a moment before it looks for input again.

#include <bit>
#include <cstdint>
#include <optional>
#include <utility>

#include "net/connection/turn_reads.hpp"

namespace meshmq::net {

/// Many clients with little traffic each wake a thread for nearly every packet. A short pause lets their
/// packets share one wake-up and one batch of system calls. It applies only with many clients: a few that
/// wait for responses would just get them later.
/// Thread rule: one owner.
class WakeModeration {
 public:
  /// The shortest interval between iterations under moderation. The kernel's timer slack adds some 50 us.
  static constexpr std::uint64_t interval_us = 120;

  void note_turn(const TurnReads& reads, std::uint64_t began_us, std::uint64_t ended_us) {
    if (!woke_us_) woke_us_ = began_us;
    ended_us_ = ended_us;
    newcomers_ = newcomers_ || reads.newcomers;
    window_.count += reads.count;
    window_.speakers |= reads.speakers;
    if (ended_us >= window_began_us_ + window_us) judge();
  }
  /// The pause to make when the thread has no work left; 0 if it may wait for events at once.
  std::uint64_t take_pause_us() {
    const std::optional<std::uint64_t> woke_us = std::exchange(woke_us_, std::nullopt);
    // A turn accepts few clients, and more of them may be waiting.
    if (std::exchange(newcomers_, false) || !crowded_ || !woke_us) return 0;
    const std::uint64_t next_us = *woke_us + interval_us;
    return next_us >= ended_us_ + pause_min_us ? next_us - ended_us_ : 0;
  }

 private:
  static constexpr std::uint64_t window_us = 10'000;
  static constexpr std::uint64_t pause_min_us = 30;
  /// A pause costs a wake itself, and pays from this many reads in an interval on.
  static constexpr std::uint64_t interval_reads_min = 3;
  static constexpr int speakers_min = 32;

  void judge() {
    const std::uint64_t elapsed_us = ended_us_ - std::exchange(window_began_us_, ended_us_);
    const TurnReads window = std::exchange(window_, {});
    crowded_ = window.count * interval_us >= interval_reads_min * elapsed_us &&
               std::popcount(window.speakers) >= speakers_min;
  }

  TurnReads window_;
  std::uint64_t window_began_us_ = 0;
  std::optional<std::uint64_t> woke_us_;
  std::uint64_t ended_us_ = 0;
  bool newcomers_ = false;
  bool crowded_ = false;
};

}  // namespace meshmq::net
