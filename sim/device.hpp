#pragma once
// A client with a session of its own, as client libraries keep one: it repeats what was not acknowledged.

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "sim/client.hpp"

namespace meshmq::sim {

class Device final : public ConnectionEvents, public std::enable_shared_from_this<Device> {
 public:
  struct Listener {
    /// `retained`: sent because of a SUBSCRIBE.
    std::function<void(MessageId, bool retained)> received;
    std::function<void(MessageId)> acknowledged;
    std::function<void()> lost_session;  ///< although it had its SUBACK
    std::function<void(const std::string&)> violated;
    std::function<void()> connected = [] {};
    std::function<void()> subscribed = [] {};
    std::function<void(MessageId)> retransmitted = [](MessageId) {};
    std::function<void(MessageId)> released = [](MessageId) {};  ///< by the broker's PUBREL
  };
  /// What the next CONNECT and SUBSCRIBE ask for.
  struct Settings {
    std::uint16_t zone = 0;
    bool clean_start = false;
    bool persistent = true;
    /// Also if its session is present, and each time under a new Subscription Identifier.
    bool resubscribes = false;
    mqtt::QoS subscription_qos = mqtt::QoS::exactly_once;
    std::optional<MessageId> will{};
    std::string will_topic{};
    std::function<bool(MessageId)> rejects{};  ///< with an error in PUBACK
    bool has_username = false;                 ///< which is its client ID
    std::string other_username{};
  };
  Settings settings;

  static std::string payload_of(MessageId message, std::size_t padding = 0);

  Device(std::string id, mqtt::Version version, std::string filter, Listener listener)
      : id_(std::move(id)), version_(version), filter_(std::move(filter)), listener_(std::move(listener)) {}

  /// The device subscribes, unless its session has that already.
  void connect(const std::shared_ptr<Process>& process);
  void vanish();
  /// One change at a time. `confirmed` is not called after a refusal, or if the connection ends first.
  void subscribe(std::string_view filter, std::function<void()> confirmed);
  void unsubscribe(std::string_view filter, std::function<void()> confirmed);
  bool can_change_subscriptions() const { return ready_ && subscribed_ && !change_confirmed_; }
  void publish(MessageId message, const std::string& topic, mqtt::QoS qos, bool retain = false,
               std::uint32_t expiry_s = mqtt::no_message_expiry);

  const std::string& id() const { return id_; }
  const std::string& filter() const { return filter_; }
  mqtt::Version version() const { return version_; }
  bool idle() const { return connection_ == nullptr; }
  bool ready() const { return ready_; }
  /// The broker has not begun to close the connection either.
  bool is_served() const { return ready_ && connection_->open && !connection_->closing; }
  bool subscribed() const { return subscribed_; }
  /// Packet ids of QoS 2 that it has received and that no PUBREL has freed.
  std::size_t unreleased() const { return unreleased_.size(); }
  std::size_t in_flight() const { return sent_.size(); }

  void bytes(const std::string& data) override;
  void closed() override;

 private:
  struct Sent {
    mqtt::PacketId packet_id = 0;
    MessageId message = 0;
    std::string topic;
    mqtt::QoS qos{};
    bool retain = false;
    std::uint32_t expiry_s = 0;
    bool released = false;
  };

  template <class Packet>
  void send(const Packet& packet) {
    std::string out;
    mqtt::encode_packet(packet, version_, out);
    if (const auto process = process_.lock()) process->send(connection_, std::move(out));
  }
  void send_subscribe(std::string_view filter, mqtt::PacketId packet_id);
  void end_change(std::span<const mqtt::ReasonCode> codes);
  void transmit(const Sent& sent, bool again);
  std::list<Sent>::iterator find(mqtt::PacketId packet_id);
  void handle(const mqtt::Connack& packet);
  void handle(const mqtt::Suback& packet);
  void handle(const mqtt::Unsuback& packet) { end_change(packet.codes); }
  void handle(const mqtt::Publish& packet);
  void handle(const mqtt::Ack& packet);
  template <class Other>
  void handle(const Other&) {}

  std::string id_;
  mqtt::Version version_;
  std::string filter_;
  Listener listener_;
  std::weak_ptr<Process> process_;
  std::shared_ptr<Connection> connection_;
  mqtt::Decoder decoder_;
  bool ready_ = false;
  bool subscribed_ = false;
  std::uint32_t last_subscription_id_ = 0;
  std::function<void()> change_confirmed_;
  std::list<Sent> sent_;
  std::map<mqtt::PacketId, MessageId> unreleased_;
  std::set<MessageId> received_once_;
};

}  // namespace meshmq::sim
