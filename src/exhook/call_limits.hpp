#pragma once
// How many calls may run on one hook server.

#include <array>
#include <cstddef>
#include <vector>

#include "exhook/call_queue.hpp"

namespace meshmq::exhook {

/// Fixed limits. Messages also have a CongestionWindow. Thread rule: one owner.
class CallLimits {
 public:
  static constexpr std::size_t access_max = 512;
  static constexpr std::size_t events_max = 128;
  static constexpr std::size_t window_max = 1024;

  explicit CallLimits(const ServerSettings& settings) : streams_(settings.pool_size) {}

  /// Events get half of the connection's `stream_limit`, and an eighth is reserved for access calls.
  bool has_room(CallClass kind, PoolIndex index, std::size_t stream_limit) const;
  void began(const Call& call);
  void ended(const Call& call);

 private:
  struct Streams {
    std::size_t all = 0;
    std::size_t access = 0;
    std::size_t events = 0;
  };

  std::vector<Streams> streams_;
  std::array<std::size_t, static_cast<std::size_t>(CallClass::event) + 1> running_{};
};

}  // namespace meshmq::exhook
