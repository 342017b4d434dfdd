#pragma once
// Messages from the remote broker, from their PUBLISH until they are committed here and acknowledged there.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "base/time.hpp"
#include "mqtt/message.hpp"
#include "mqtt/packet.hpp"
#include "rule/actions/bridge_settings.hpp"

namespace meshmq::bridge {

/// A message for this cluster. Receiver::committed() must follow.
struct Offer {
  std::uint64_t number = 0;
  std::string source{};  ///< empty: it is to be published
  mqtt::MessagePtr message{};
};

/// Outlives connections, so that a QoS 2 message that is repeated after a reconnect is recognized.
class Receiver {
 public:
  /// Announced as Receive Maximum.
  static constexpr std::uint16_t window = 1000;

  /// `settings` must outlive it.
  explicit Receiver(const rule::BridgeSettings& settings) : settings_(settings) {}

  void connected(bool session_present);
  void disconnected();
  /// False: no subscription maps it to a valid topic. The message is acknowledged and dropped.
  bool received(const mqtt::Publish& publish, Now now);
  void released(mqtt::PacketId packet_id, std::string& out);
  /// The connection should not be read until some messages are committed.
  bool full() const;

  std::vector<Offer> take_offers(TimePoint now);
  void committed(std::uint64_t number, bool accepted, TimePoint now);
  /// Appends the acknowledgements that are due, in the order of the messages.
  void acknowledge(std::string& out);
  /// When a refused message is to be offered again.
  std::optional<TimePoint> retry_at() const;

 private:
  enum class State : std::uint8_t { waiting, offered, done };
  /// An offer, or the acknowledgement that follows the offers of one PUBLISH.
  struct Entry {
    State state = State::done;
    Offer offer{};
    mqtt::PacketId packet_id = 0;  ///< 0: nothing to acknowledge
    mqtt::QoS qos = mqtt::QoS::at_most_once;
  };

  bool add(const mqtt::Publish& publish, std::string_view topic, const std::string& source, Now now);

  const rule::BridgeSettings& settings_;
  std::deque<Entry> entries_;
  std::uint64_t first_ = 0;  ///< the number of the first entry
  std::uint64_t next_ = 0;   ///< no entry before this one is waiting
  std::size_t bytes_ = 0;
  std::size_t offered_ = 0;
  /// Set by a refusal. Until a message is accepted again, they are offered one at a time.
  std::optional<TimePoint> retry_at_;
  std::unordered_set<mqtt::PacketId> unreleased_;  ///< QoS 2
};

}  // namespace meshmq::bridge
