#pragma once
// The rotating random keys behind TLS session tickets: docs/adr/0024-session-tickets.md.

#include <array>
#include <chrono>
#include <cstddef>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"

namespace meshmq::tls {

/// A node issues tickets only under keys that it has generated, and accepts those of other nodes too. No
/// agreement is needed, so partitions do not matter. Keys exist only in memory. Thread rule: any thread.
class TicketKeys {
 public:
  static constexpr std::chrono::seconds ticket_lifetime = std::chrono::hours(2);
  static constexpr Duration rotation = std::chrono::hours(1);
  /// A key is announced for one period and used for another; then its last ticket has to expire.
  static constexpr Duration key_lifetime = 2 * rotation + ticket_lifetime;
  /// Further keys of other nodes are ignored.
  static constexpr std::size_t keys_max = 4096;

  using Name = std::array<unsigned char, 16>;
  using Secret = std::array<unsigned char, 32>;
  struct Key {
    Name name{};
    Secret secret{};
  };

  explicit TicketKeys(TimePoint now);

  /// Rotates the key when it is due, and erases expired keys.
  void tick(TimePoint now);
  /// The key for new tickets.
  Key current() const;
  std::optional<Key> find(const Name& name) const;

  /// All keys, unencrypted. Those of other nodes are included so that they survive these nodes' restarts.
  std::string encode(TimePoint now) const;
  /// Adds the unknown keys of another node's encode().
  void merge(std::string_view bytes, TimePoint now);

 private:
  struct Entry {
    Secret secret{};
    TimePoint expires{};
  };
  Name generate(TimePoint expires);

  mutable std::mutex mutex_;  ///< guards all members
  std::map<Name, Entry> keys_;
  Name current_{};
  Name next_{};  ///< other nodes learn it before its first ticket exists
  TimePoint rotates_at_{};
};

}  // namespace meshmq::tls
