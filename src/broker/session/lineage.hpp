#pragma once
// Where a durable session comes from.

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/hash.hpp"

namespace meshmq::broker {

/// Messages that wait for a former home are meant for the session too: see node::LateMessages.
class Lineage {
 public:
  bool empty() const { return homes_.empty(); }
  bool was_at(std::string_view node) const {
    return std::find(homes_.begin(), homes_.end(), hash_bytes(node)) != homes_.end();
  }
  /// The session has woken from a copy, which may be older than what its client knows.
  bool is_woken() const { return woken_; }
  /// No client has come since it woke: its original knows better, if that has gone on.
  bool is_dormant() const { return dormant_; }
  void client_came() { dormant_ = false; }

  void leave(std::string_view node) { add(hash_bytes(node)); }
  void wake_from(std::string_view node) {
    leave(node);
    woken_ = dormant_ = true;
  }
  void unite(const Lineage& other) {
    for (const std::uint64_t home : other.homes_) add(home);
    woken_ = woken_ || other.woken_;
    dormant_ = dormant_ && other.dormant_;
  }

  void write(ByteWriter& w) const {
    w.u8((woken_ ? 1 : 0) | (dormant_ ? 2 : 0));
    w.varint(homes_.size());
    for (const std::uint64_t home : homes_) w.u64(home);
  }
  void read(ByteReader& r) {
    const unsigned flags = r.u8();
    woken_ = (flags & 1) != 0;
    dormant_ = (flags & 2) != 0;
    for (std::uint64_t left = r.varint(); left > 0 && r.ok(); --left) add(r.u64());
  }

 private:
  static constexpr std::size_t homes_max = 16;

  void add(std::uint64_t home) {
    std::erase(homes_, home);
    if (homes_.size() == homes_max) homes_.erase(homes_.begin());
    homes_.push_back(home);
  }

  std::vector<std::uint64_t> homes_;  ///< hashes of their names, the latest last
  bool woken_ = false;
  bool dormant_ = false;
};

}  // namespace meshmq::broker
