#pragma once
// The nodes that have owned a durable session.

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/hash.hpp"

namespace meshmq::broker {

/// Hints for a former owner apply to the session too: see node::HintReplay.
class FormerOwners {
 public:
  /// In the place of a node's name: a hint for all sessions that have left some node.
  static constexpr std::string_view anywhere{};

  bool empty() const { return owners_.empty(); }
  bool was_at(std::string_view node) const {
    if (node == anywhere) return !empty();
    const std::uint64_t wanted = hash_bytes(node);
    return std::ranges::any_of(owners_,
                               [&](std::uint64_t owner) { return owner == wanted || owner == any_node; });
  }
  /// The session was promoted from a replica, which may be behind what its client has seen.
  bool is_promoted() const { return promoted_; }
  /// No client has connected since the promotion, so the original, if it still runs, is authoritative.
  bool is_dormant() const { return dormant_; }
  void client_connected() { dormant_ = false; }

  void leave(std::string_view node) { add(hash_bytes(node)); }
  /// The session replaces one that was lost on an unknown node.
  void add_any_node() { add(any_node); }
  void promote_from(std::string_view node) {
    leave(node);
    promoted_ = dormant_ = true;
  }
  void unite(const FormerOwners& other) {
    for (const std::uint64_t home : other.owners_) add(home);
    promoted_ = promoted_ || other.promoted_;
    dormant_ = dormant_ && other.dormant_;
  }

  void write(ByteWriter& w) const {
    w.u8((promoted_ ? 1 : 0) | (dormant_ ? 2 : 0));
    w.varint(owners_.size());
    for (const std::uint64_t home : owners_) w.u64(home);
  }
  void read(ByteReader& r) {
    const unsigned flags = r.u8();
    promoted_ = (flags & 1) != 0;
    dormant_ = (flags & 2) != 0;
    for (std::uint64_t left = r.varint(); left > 0 && r.ok(); --left) add(r.u64());
  }

 private:
  static constexpr std::size_t owners_max = 16;
  static constexpr std::uint64_t any_node = 0;

  void add(std::uint64_t home) {
    std::erase(owners_, home);
    // Forgetting an owner would lose its hints, whereas needless ones are recognized by their IDs.
    if (owners_.size() == owners_max) {
      owners_.clear();
      if (home != any_node) owners_.push_back(any_node);
    }
    owners_.push_back(home);
  }

  std::vector<std::uint64_t> owners_;  ///< hashes of their names, the latest last
  bool promoted_ = false;
  bool dormant_ = false;
};

}  // namespace meshmq::broker
