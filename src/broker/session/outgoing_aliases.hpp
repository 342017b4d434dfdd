#pragma once
// Topic aliases from the broker to one client ([MQTT5 3.3.2.3.4]).

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/hash.hpp"

namespace meshmq::broker {

/// Assigns aliases on first use. When all are taken, one is replaced by the clock algorithm, so a thousand
/// topics that are sent once do not displace ten that repeat. Lives as long as its connection. Limits:
/// min(Topic Alias Maximum, mqtt.max_topic_alias_broker) aliases, for topics of up to `topic_bytes_max`.
class OutgoingAliases {
 public:
  static constexpr std::size_t topic_bytes_max = 1024;

  /// `seed` keys the hash: publishers choose topics.
  OutgoingAliases(std::uint16_t count_max, std::uint64_t seed)
      : topics_(0, Hash{seed}), count_max_(count_max) {}

  struct Use {
    std::uint16_t alias = 0;  ///< 0: none
    bool known = false;       ///< the client has the alias, so the topic can be omitted
  };
  /// For a packet that is about to be sent. If it is not sent, forget() an alias that was not known.
  Use use(std::string_view topic);
  void forget(std::uint16_t alias);

 private:
  struct Hash {
    using is_transparent = void;
    std::uint64_t seed;
    std::size_t operator()(std::string_view topic) const { return hash_bytes(topic, seed); }
  };
  using Topics = std::unordered_map<std::string, std::uint16_t, Hash, std::equal_to<>>;
  struct Slot {
    std::string_view topic;  ///< a key of topics_; empty: free
    bool used = false;       ///< since the clock hand last passed
  };

  Use give(std::uint16_t index, std::string_view topic);

  Topics topics_;            ///< -> index of its slot
  std::vector<Slot> slots_;  ///< alias - 1
  std::uint16_t count_max_;
  std::uint16_t hand_ = 0;
};

}  // namespace meshmq::broker
