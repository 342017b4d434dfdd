#pragma once
// The states in which a session has left its former owners.

#include <algorithm>
#include <array>
#include <cstdint>

#include "base/bytes.hpp"

namespace meshmq::broker {

/// A former owner keeps a session until the move is confirmed, so a failure can bring that state back. A
/// merge recognizes it by its fingerprint, and takes no subscriptions from it. A state that is not recognized
/// is merged like any other session, so forgetting one never loses a message.
class Predecessors {
 public:
  bool empty() const { return fingerprints_.front() == 0; }
  /// 0 stands for an unknown state.
  bool contains(std::uint64_t fingerprint) const {
    return fingerprint != 0 && std::ranges::count(fingerprints_, fingerprint) != 0;
  }
  void add(std::uint64_t fingerprint) {
    if (fingerprint == 0 || contains(fingerprint)) return;
    std::shift_right(fingerprints_.begin(), fingerprints_.end(), 1);
    fingerprints_.front() = fingerprint;
  }

  void write(ByteWriter& w) const {
    for (const std::uint64_t fingerprint : fingerprints_) {
      if (fingerprint != 0) w.u64(fingerprint);
    }
  }
  void read(ByteReader& r) {
    for (std::uint64_t& fingerprint : fingerprints_) fingerprint = r.at_end() ? 0 : r.u64();
  }

 private:
  std::array<std::uint64_t, 4> fingerprints_{};  ///< the latest first
};

}  // namespace meshmq::broker
