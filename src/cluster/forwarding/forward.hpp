#pragma once
// Forwarding from one worker to one node: messages are numbered, acknowledged, and resent after a reconnect.

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "cluster/forwarding/forward_wire.hpp"

namespace meshmq::cluster {

/// Identifies a publish that waits for an acknowledgement; 0 if none waits.
using ForwardToken = std::uint64_t;

/// The sending side. Numbered messages are retained until acknowledged, and a new link resends those that the
/// receiver lacks. Thread rule: one owner. Limit: the owner checks queued_bytes() and stops producing above
/// its high watermark; numbered messages older than `keep` are dropped while the link is down.
class ForwardSender {
 public:
  ForwardSender(ForwardHello hello, Duration keep) : hello_(std::move(hello)), keep_(keep) {}

  /// A message that waits for its acknowledgement, or for a link.
  struct Queued {
    mqtt::MessagePtr message;  ///< null if withdrawn: only its number is sent
    std::string picks;
    ForwardToken token = 0;
    TimePoint since{};

    std::size_t size() const { return ForwardBatch::size_of(message.get(), picks); }
  };

  /// Appends a message that may be lost with the link. `picks`: the encoded picks for shared groups.
  void push_unnumbered(const mqtt::MessagePtr& message, std::string_view picks = {});
  /// Appends a message that must arrive.
  void push_numbered(ForwardToken token, Now now, const mqtt::MessagePtr& message, std::string picks = {});

  /// Acknowledgements are cumulative, so a delayed commit holds up all later messages. Occasional ones are
  /// therefore marked only after this long without another numbered message; 0: never.
  void mark_occasional_after(Duration silence) { silence_ = silence; }

  /// The link is open: returns the frame to send first. Nothing else may be sent before welcome().
  std::string link_up(WallMillis sent_at = 0);
  void link_down();
  /// Handles the receiver's position, and returns the tokens of the messages that it already has. Afterwards
  /// take_frame() returns what must be resent.
  std::vector<ForwardToken> welcome(std::uint64_t last_received);
  /// The receiver has everything up to `seq`. Returns the tokens that this completes.
  std::vector<ForwardToken> acknowledge(std::uint64_t seq);

  /// Returns pending output as one frame of at most about `frame_bytes`. Call it until the result is empty,
  /// which means that nothing is pending or the link is not ready. `sent_at` lets the receiver compute the
  /// clock offset. The frame is borrowed until the next call.
  Gathered take_frame(WallMillis sent_at = 0);
  static constexpr std::size_t frame_bytes = 1024 * 1024;

  /// Drops messages that have waited longer than `keep` for a link. Returns one token per dropped message, 0
  /// for those without one; withdrawn messages are not included.
  std::vector<ForwardToken> expire(Now now);
  /// Drops everything, because the node is no longer a member.
  std::vector<ForwardToken> clear();

  /// Calls visit(token), which may reset it, for each numbered message.
  template <class Visit>
  void for_each_token(Visit&& visit) {
    for (Queued& queued : unacknowledged_) visit(queued.token);
  }

  /// Treats the link as down. `change(Queued&, number, bool sent)` may take the picks, message and token out
  /// of each numbered message for groups. `sent`: the receiver may already have it.
  template <class Change>
  void withdraw_shared(Change&& change) {
    link_down();
    std::uint64_t number = first_unacknowledged();
    for (Queued& queued : unacknowledged_) {
      const bool sent = number++ <= sent_until_;
      if (queued.picks.empty()) continue;
      queued_bytes_ -= queued.size();
      change(queued, number - 1, sent);
      queued_bytes_ += queued.size();
    }
  }

  bool ready() const { return ready_; }
  /// When the oldest unacknowledged message was queued.
  std::optional<TimePoint> oldest_unacknowledged() const {
    return unacknowledged_.empty() ? std::nullopt : std::optional(unacknowledged_.front().since);
  }
  /// Messages waiting in the batch or for an acknowledgement, in bytes.
  std::size_t queued_bytes() const { return queued_bytes_ + batch_.size(); }
  std::size_t unacknowledged() const { return unacknowledged_.size(); }
  std::uint64_t last_number() const { return next_seq_ - 1; }
  /// Messages before this one are acknowledged, or dropped.
  std::uint64_t first_unacknowledged() const { return next_seq_ - unacknowledged_.size(); }
  /// Calls visit(number, Queued) for the messages after `after`.
  template <class Visit>
  void for_each_unacknowledged(std::uint64_t after, Visit&& visit) const {
    const std::uint64_t first = first_unacknowledged();
    for (std::uint64_t number = std::max(after + 1, first); number < next_seq_; ++number) {
      visit(number, unacknowledged_[number - first]);
    }
  }

 private:
  void add_to_batch(bool numbered, const mqtt::MessagePtr& message, std::string_view picks,
                    bool marks = false);
  void pop_oldest();

  ForwardHello hello_;
  Duration keep_;
  Duration silence_{};
  TimePoint busy_until_{};
  bool ready_ = false;
  std::deque<ForwardBatch> full_batches_;
  ForwardBatch batch_;                 ///< the batch being filled; batches are built only for a ready link
  ForwardBatch lent_;                  ///< borrowed by the caller of take_frame()
  std::uint64_t next_seq_ = 1;         ///< number of the next numbered message
  std::uint64_t batch_first_seq_ = 1;  ///< number of the first numbered message in the batches
  std::uint64_t sent_until_ = 0;       ///< number of the last numbered message that was in a frame
  std::deque<Queued> unacknowledged_;
  std::vector<Queued> unnumbered_;  ///< until the link is ready
  std::size_t queued_bytes_ = 0;    ///< of these two, and of the full batches
};

}  // namespace meshmq::cluster
