#pragma once
// The ordering keys whose last record was rejected.

#include <bitset>

#include "base/hash.hpp"
#include "rule/contract/record.hpp"

namespace meshmq::sinks {

/// Keys may share a bit. That costs only time, because a suspect is still sent, just apart from the others.
class SuspectKeys {
 public:
  void set(const rule::Record& record, bool is_suspect) {
    if (!is_suspect && !used_) return;
    used_ = true;
    bits_[bit_of(record)] = is_suspect;
  }
  bool contains(const rule::Record& record) const { return used_ && bits_[bit_of(record)]; }

 private:
  std::size_t bit_of(const rule::Record& record) const {
    return record.order.value_or(hash_bytes(record.key)) % bits_.size();
  }

  std::bitset<std::size_t{1} << 18> bits_;
  bool used_ = false;  ///< spares a healthy sink the hashing
};

}  // namespace meshmq::sinks
