#pragma once
// The nodes whose links may still carry messages for sessions that have left this node.

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>

#include "mqtt/message.hpp"

namespace meshmq::node {

/// Durable sessions leave this node's disk even if a link is stalled. What is ahead of the flush barrier on
/// that link needs a hint when it arrives, because forwarding entries relay from memory only. Peers are
/// numbered as in Message::origin(). Thread rule: one owner.
class UnflushedPeers {
 public:
  void add(std::uint16_t peer) { peers_.try_emplace(peer); }
  void expect(std::uint64_t round) {
    for (auto& [number, peer] : peers_) peer.awaited = std::max(peer.awaited, round);
    update();
  }
  void passed(std::uint16_t peer, std::uint64_t round) {
    if (const auto it = peers_.find(peer); it != peers_.end()) it->second.passed = round;
    update();
  }
  /// Hot path: every forwarded message of QoS 1 and 2.
  bool is_straggler(const mqtt::Message& message) {
    if (!any_) return false;
    const auto it = peers_.find(message.origin());
    if (it == peers_.end() || it->second.is_flushed()) return false;
    barrier_wanted_ = true;
    return true;
  }
  /// True if stragglers have come since the last call: their barrier may have been lost.
  bool take_barrier_wanted() { return std::exchange(barrier_wanted_, false); }

 private:
  struct Peer {
    std::uint64_t awaited = 0;
    std::uint64_t passed = 0;

    bool is_flushed() const { return awaited <= passed; }
  };

  void update() {
    any_ = std::ranges::any_of(peers_, [](const auto& item) { return !item.second.is_flushed(); });
  }

  std::map<std::uint16_t, Peer> peers_;
  bool any_ = false;
  bool barrier_wanted_ = false;
};

}  // namespace meshmq::node
