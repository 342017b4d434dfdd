#pragma once
// A SUBSCRIBE or UNSUBSCRIBE with too many filters for one step.

#include <memory>
#include <string>
#include <vector>

#include "broker/channel/subscribe/subscribing.hpp"

namespace meshmq::broker {

/// Checks all parts of the packet, then applies them. Each part waits until the cluster has the routes of
/// the one before, which also bounds the steps of the control threads. The client's later packets wait. If it
/// disconnects, the remaining parts are dropped: nothing was acknowledged.
class Subscribing::LargePacket : public std::enable_shared_from_this<LargePacket> {
 public:
  static bool is_large(const mqtt::Unsubscribe& packet);
  static Verdict start(Subscribing& owner, Channel& channel, const mqtt::Subscribe& packet);
  static Verdict start(Subscribing& owner, Channel& channel, const mqtt::Unsubscribe& packet);

  LargePacket(Subscribing& owner, const Channel& channel, mqtt::PacketId id, mqtt::UserProperties properties);

 private:
  using Part = std::span<const mqtt::Subscription>;

  void begin(Channel& channel);
  void schedule();
  void advance(Channel& channel, Now now);
  bool awaits_backend(Channel& channel, std::size_t position, Now now);
  Part take_part(std::size_t& position) const;
  mqtt::Subscribe as_subscribe(Part part) const;
  Verdict check(Channel& channel, Part part);
  void apply(Channel& channel, Part part);
  void acknowledge(Channel& channel);

  Subscribing& owner_;
  World& world_;
  const std::string properties_;
  std::uint32_t subscription_id_ = 0;
  std::string text_;  ///< owns the filters of `wanted_`
  std::vector<mqtt::Subscription> wanted_;
  std::size_t checked_ = 0;
  std::size_t applied_ = 0;
  Pending whole_;
  std::vector<SubscribeFilter> filters_;
};

}  // namespace meshmq::broker
