#pragma once
// The records whose requests a web server may still be working on.

#include <chrono>
#include <cstdint>
#include <unordered_map>

namespace meshmq::sinks {

/// A server answers a repeated Idempotency-Key with 409 while the first request runs. That status can also
/// mean "already stored", so it is retried only for a limited time. Thread rule: one owner.
class UnansweredRecords {
 public:
  using Time = std::chrono::steady_clock::time_point;
  static constexpr std::chrono::minutes memory{1};

  void add(std::uint64_t id, Time now) {
    until_[id] = now + memory;
    if (now < sweep_at_) return;
    sweep_at_ = now + memory;
    std::erase_if(until_, [now](const auto& one) { return one.second <= now; });
  }
  bool contains(std::uint64_t id, Time now) const {
    const auto it = until_.find(id);
    return it != until_.end() && now < it->second;
  }

 private:
  std::unordered_map<std::uint64_t, Time> until_;
  Time sweep_at_{};
};

}  // namespace meshmq::sinks
