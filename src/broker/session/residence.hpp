#pragma once
// Since when a session has been on its node, in terms of message IDs.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <vector>

#include "broker/session/watermarks.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

/// The first ID of each sequence that has reached the session directly. Links and mailboxes keep the order
/// of its QoS 1 and 2 messages, so the session was there for all later ones too. It is cleared when the
/// session leaves or is merged, and is not stored. Forgetting an ID loses no message.
///
/// A message proves this only if it was matched after the session's routes were in place. Older ones can wait
/// in the worker's mailbox, so a barrier must have passed through it since.
class Residence {
 public:
  static constexpr std::size_t sequences_max = Watermarks::sequences_max;

  void await_routes(std::uint64_t token) {
    *this = {};
    routes_ = token;
  }
  /// Waits for `barrier` once the routes of `token` are in place. False: later routes are still awaited.
  bool await_barrier(std::uint64_t token, std::uint64_t barrier) {
    if (token == routes_) barrier_ = barrier;
    return token == routes_;
  }
  /// For a session whose routes are restored before any message is matched.
  void begin() { barrier_ = 0; }
  bool has_begun(std::uint64_t barriers_passed) const { return barrier_ <= barriers_passed; }

  bool covers(const mqtt::Message& message) const {
    const auto above = std::ranges::upper_bound(first_ids_, message.id());
    return message.sequenced() && above != first_ids_.begin() &&
           message.id() - *std::prev(above) < MessageCut::span;
  }
  /// Records the first ID of the message's sequence. False: there is no room for another sequence.
  bool note(const mqtt::Message& message) {
    if (!message.sequenced() || covers(message)) return true;
    if (first_ids_.size() == sequences_max) return false;
    first_ids_.insert(std::ranges::upper_bound(first_ids_, message.id()), message.id());
    return true;
  }

 private:
  std::vector<std::uint64_t> first_ids_;  ///< ascending
  std::uint64_t routes_ = 0;
  std::uint64_t barrier_ = UINT64_MAX;
};

}  // namespace meshmq::broker
