#pragma once
// The MQTT client of a bridge, without I/O: bytes and the time go in, bytes and events come out.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/log.hpp"
#include "base/time.hpp"
#include "bridge/receiver.hpp"
#include "bridge/retained_sync.hpp"
#include "bridge/sender.hpp"
#include "mqtt/decoder.hpp"
#include "rule/actions/bridge_settings.hpp"

namespace meshmq::bridge {

/// One client serves all successive connections of a bridge. After any call, the owner calls advance() and
/// acts on what it returns. Thread rule: one owner.
class Client {
 public:
  struct Events {
    bool connected = false;
    /// The connection has ended, for this reason: close the socket.
    std::optional<std::string> failure{};
    /// The next CONNECT leaves out what the peer has refused, so it is worth trying at once.
    bool try_again = false;
    std::optional<rule::BatchResult> written{};
    std::vector<Offer> offers{};
  };

  /// `settings` must outlive it. `name` is for the log.
  Client(const rule::BridgeSettings& settings, std::string name, Logger log);

  // --- the connection
  void opened(Now now);
  void received(std::string_view bytes, Now now);
  /// The socket has accepted bytes. `partly`: more are waiting, so the link is slow rather than dead.
  void sent(bool partly, Now now);
  /// `suspicious`: the peer has ended it, perhaps because of a message.
  void closed(std::string error, bool suspicious);
  /// Sends DISCONNECT, unless the peer is to publish the will.
  void disconnect();
  bool connected() const { return state_ == State::connected; }
  /// What does not work although it is connected; empty: nothing.
  std::string problem() const;
  bool wants_input() const { return !receiver_.full(); }
  /// The owner takes bytes from here when the socket is ready for them.
  std::string& output() { return output_; }

  // --- messages
  /// Only while connected(), one batch at a time. What it borrows must live until Events::written.
  void write(std::vector<Outgoing> batch);
  /// With `send_retained`, this must follow Events::connected once for each forward. Batches wait for it.
  void add_retained(std::span<const mqtt::MessagePtr> messages, Now now);
  void committed(std::uint64_t offer, bool accepted, Now now);

  Events advance(Now now);
  /// When advance() must be called at the latest.
  std::optional<TimePoint> deadline() const;

 private:
  enum class State : std::uint8_t { closed, connecting, connected };

  void handle(const mqtt::Packet& packet, Now now);
  void handle_connack(const mqtt::Connack& connack, Now now);
  void handle_refusal(const mqtt::Connack& connack);
  void handle_publish(const mqtt::Publish& publish, Now now);
  void handle_suback(const mqtt::Suback& suback, Now now);
  void handle_disconnect(const mqtt::Disconnect& disconnect);
  void subscribe();
  void warn_of_lost_retain_flag();
  void subscribe_to(std::size_t index);

  void excuse_silence(Now now);
  void check_timeouts(Now now);
  std::optional<TimePoint> ping_deadline() const;
  std::optional<TimePoint> ack_deadline() const;
  void send_batches(Now now);
  bool start_batch(Now now);
  void finish_batch(rule::BatchResult result, Now now);

  const rule::BridgeSettings& settings_;
  const std::string name_;
  Logger log_;
  State state_ = State::closed;
  Events events_;
  mqtt::Decoder decoder_;
  std::string input_;  ///< the beginning of a packet
  std::string output_;

  // What the peer has not refused so far.
  bool bridge_bit_;
  bool will_retain_ = true;
  mqtt::QoS will_qos_ = mqtt::QoS::at_least_once;

  Duration keepalive_{};
  TimePoint last_sent_{};
  TimePoint last_received_{};
  TimePoint last_progress_{};  ///< of the messages in flight
  std::optional<TimePoint> ping_sent_;
  unsigned ack_timeouts_ = 0;  ///< in a row
  bool warned_of_topic_ = false;
  bool warned_of_retain_ = false;
  bool warned_of_quota_ = false;
  std::map<std::size_t, std::string> refused_;  ///< why, by the index of the subscription
  std::optional<TimePoint> resubscribe_at_;

  Sender sender_;
  Receiver receiver_;
  std::vector<Outgoing> next_batch_;
  bool announce_ = false;         ///< the notification is yet to be sent
  bool sending_records_ = false;  ///< the sender's batch is one of write()
  RetainedSync retained_;
  std::size_t awaited_retained_ = 0;  ///< calls of add_retained()
  TimePoint retained_at_{};
  WallMillis connected_at_ = 0;
};

}  // namespace meshmq::bridge
