#pragma once
// Delayed acknowledgements on a busy forwarding link.

#include <optional>
#include <utility>

#include "base/time.hpp"

namespace meshmq::node {

/// An acknowledgement costs a quarter of a hop, so frames that follow each other closely share one. It is
/// delayed only if the senders have marked all those frames as having no publisher that waits. Thread rule:
/// one owner.
class AckDelay {
 public:
  /// The first frame after this time triggers the acknowledgement.
  static constexpr Duration usual{3};
  /// Without such a frame, a timer does. It is slow, because each wake-up costs as much as an
  /// acknowledgement.
  static constexpr Duration longest{15};

  void note_frame(bool delayed_ack, TimePoint now) {
    const bool follows_closely = std::exchange(last_frame_, now) + usual > now;
    if (!delayed_ack || !follows_closely) due_ = now;
    if (!due_) due_ = now + usual;
  }
  bool lasts(TimePoint now) const { return due_ && now < *due_; }
  void end() { due_.reset(); }

 private:
  TimePoint last_frame_{};
  std::optional<TimePoint> due_;
};

}  // namespace meshmq::node
