#pragma once
// Which address a bridge tries next, and when.

#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/random.hpp"
#include "base/time.hpp"
#include "rule/actions/bridge_settings.hpp"

namespace meshmq::bridge {

class Failover {
 public:
  /// `settings` must outlive it.
  Failover(const rule::BridgeSettings& settings, std::uint64_t seed)
      : settings_(settings), random_(seed), pause_(settings.reconnect_min) {}

  const rule::ServerAddress& address() const { return settings_.addresses[current_]; }
  void connected();
  /// An attempt or a connection has ended. Selects the next address, and returns how long to wait.
  Duration failed();
  /// How long to wait before checking whether the first address is back. Nothing: stay here.
  std::optional<Duration> check_primary_after() const;
  void return_to_primary();

 private:
  const rule::BridgeSettings& settings_;
  Random random_;
  std::size_t current_ = 0;
  std::size_t failures_ = 0;  ///< since the last pause
  bool was_connected_ = false;
  Duration pause_;
  unsigned returns_ = 0;  ///< to the first address, without a connection to it
};

}  // namespace meshmq::bridge
