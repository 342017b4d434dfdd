#pragma once
// How many messages a hook server can take without queueing them until they time out.

#include <cstddef>
#include <cstdint>

#include "base/time.hpp"

namespace meshmq::exhook {

/// Sets no limit until calls are shed or time out in the server's queue, because latency alone does not tell
/// a queue from a slow handler. Thread rule: one owner.
class CongestionWindow {
 public:
  enum class End : std::uint8_t { answered, timed_out, shed, other };

  /// The state when a call was sent.
  struct Ticket {
    TimePoint sent_at{};
    std::uint64_t sequence = 0;
    std::uint64_t answered = 0;
    std::size_t running = 0;  ///< including this call
  };

  explicit CongestionWindow(Duration timeout) : timeout_(timeout) {}

  bool has_room() const { return running_ < size_; }
  Ticket began(TimePoint now);
  /// True: the call timed out because too many were sent, so it deserves another attempt.
  bool ended(const Ticket& ticket, End end, TimePoint now);

 private:
  static constexpr std::size_t unlimited = SIZE_MAX;

  void grow(Duration latency, TimePoint now);
  void shrink(std::size_t size, TimePoint now);

  const Duration timeout_;
  std::size_t size_ = unlimited;
  std::size_t running_ = 0;
  std::size_t credit_ = 0;  ///< responses towards the next step of slow growth
  std::uint64_t sent_ = 0;
  std::uint64_t answered_ = 0;
  std::uint64_t newest_prompt_ = 0;  ///< the sequence of the newest call answered within half of the timeout
  TimePoint slow_answer_at_{};
  TimePoint shrunk_at_{};
  TimePoint needed_at_{};  ///< when the limit last had an effect
};

}  // namespace meshmq::exhook
