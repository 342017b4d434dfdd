#pragma once
// When the receiver of a busy link acknowledges.

#include <optional>
#include <utility>

#include "base/time.hpp"

namespace meshmq::node {

/// An acknowledgement costs a quarter of a hop, so frames that follow each other closely share one. It waits
/// only where all their senders have said that nobody is held up by that. Thread rule: one owner.
class AckDelay {
 public:
  /// The next frame after this time brings the acknowledgement.
  static constexpr Duration usual{3};
  /// A timer does where none comes. It is slow, because each of its wakes costs an acknowledgement's worth.
  static constexpr Duration longest{15};

  void note_frame(bool patient, TimePoint now) {
    const bool follows_closely = std::exchange(last_frame_, now) + usual > now;
    if (!patient || !follows_closely) due_ = now;
    if (!due_) due_ = now + usual;
  }
  bool lasts(TimePoint now) const { return due_ && now < *due_; }
  void end() { due_.reset(); }

 private:
  TimePoint last_frame_{};
  std::optional<TimePoint> due_;
};

}  // namespace meshmq::node
