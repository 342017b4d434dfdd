#pragma once
// What a worker remembers of one sender (node, worker) across links.

#include <cstddef>
#include <cstdint>
#include <map>
#include <unordered_set>

#include "broker/contract/ring.hpp"

namespace meshmq::node {

/// Tells what was sent before from what is new, and how far the sender may be acknowledged. Thread rule: one
/// owner.
class ForwardOrigin {
 public:
  /// Ids of so many messages of QoS 1 and 2 are remembered.
  static constexpr std::size_t remembered_max = 65536;

  void greet(std::uint64_t incarnation) {
    if (incarnation == incarnation_) return;
    incarnation_ = incarnation;
    last_seq_ = 0;
    for (auto& [frame, unkept] : uncommitted_) unkept.seq_before = 0;
    of_earlier_lives_.clear();
    recent_.for_each([this](std::uint64_t id) { of_earlier_lives_.insert(id); });
  }
  std::uint64_t last_seq() const { return last_seq_; }
  /// Numbers come again when their acknowledgement was lost with a link: false then.
  [[nodiscard]] bool take_number(std::uint64_t seq) {
    if (seq <= last_seq_) return false;
    last_seq_ = seq;
    return true;
  }
  /// Ids come again when the sender has crashed and sends from its disk: false then.
  [[nodiscard]] bool take_id(std::uint64_t id) {
    if (id == 0) return true;
    if (!of_earlier_lives_.empty() && of_earlier_lives_.contains(id)) return false;
    if (recent_.size() == remembered_max) recent_.pop_front();
    recent_.push_back(id);
    return true;
  }

  /// One more message of the frame waits for the disk. Later frames have greater numbers.
  void await_disk(std::uint64_t frame, std::uint64_t seq_before) {
    ++uncommitted_.try_emplace(frame, Uncommitted{seq_before, 0}).first->second.messages;
  }
  /// Frames of another sender are left alone: false.
  bool committed(std::uint64_t frame) {
    const auto it = uncommitted_.find(frame);
    if (it == uncommitted_.end()) return false;
    if (--it->second.messages == 0) uncommitted_.erase(it);
    return true;
  }
  /// The sender may forget all messages up to this number.
  std::uint64_t committed_until() const {
    return uncommitted_.empty() ? last_seq_ : uncommitted_.begin()->second.seq_before;
  }

 private:
  struct Uncommitted {
    std::uint64_t seq_before;
    std::size_t messages;
  };

  std::uint64_t incarnation_ = 0;
  std::uint64_t last_seq_ = 0;
  std::map<std::uint64_t, Uncommitted> uncommitted_;
  broker::Ring<std::uint64_t> recent_;
  std::unordered_set<std::uint64_t> of_earlier_lives_;
};

}  // namespace meshmq::node
