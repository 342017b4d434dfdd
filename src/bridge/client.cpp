#include "bridge/client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "base/hash.hpp"
#include "mqtt/encoder.hpp"
#include "topic/filter.hpp"

namespace meshmq::bridge {

namespace {

using Notifications = rule::BridgeSettings::Notifications;
using Reason = mqtt::ReasonCode;

constexpr std::uint32_t session_never_expires = 0xFFFFFFFF;
constexpr mqtt::PacketId first_subscribe_id = rule::bridge_window_max + 1;
constexpr std::size_t retained_batch_size = 500;
/// Retained messages follow the backlog, which counts as sent when no batch has come for this long.
constexpr Duration backlog_pause = std::chrono::seconds(1);
constexpr unsigned ack_timeout_doublings_max = 4;

std::string reason_text(Reason reason, std::string_view text) {
  return text.empty() ? std::string(mqtt::to_string(reason))
                      : fmt::format("{} ({})", mqtt::to_string(reason), text);
}

bool may_concern_message(Reason reason) {
  constexpr Reason others[] = {
      Reason::normal_disconnection,  Reason::server_busy,        Reason::server_shutting_down,
      Reason::keep_alive_timeout,    Reason::session_taken_over, Reason::receive_maximum_exceeded,
      Reason::message_rate_too_high, Reason::quota_exceeded,     Reason::administrative_action,
      Reason::use_another_server,    Reason::server_moved,       Reason::connection_rate_exceeded,
      Reason::maximum_connect_time};
  return std::ranges::count(others, reason) == 0;
}

SendLimits limits_of(const rule::BridgeSettings& settings, const mqtt::Connack& connack) {
  const auto or_unlimited = [](std::size_t bytes) { return bytes == 0 ? mqtt::packet_bytes_max : bytes; };
  return {.window = std::min(settings.window, connack.receive_maximum),
          .packet_bytes_max = std::min({or_unlimited(settings.packet_bytes_max),
                                        or_unlimited(connack.packet_bytes_max), mqtt::packet_bytes_max}),
          .qos_max = connack.qos_max,
          .retain = settings.outgoing_retain && connack.retain_available};
}

}  // namespace

Client::Client(const rule::BridgeSettings& settings, std::string name, Logger log)
    : settings_(settings),
      name_(std::move(name)),
      log_(log),
      bridge_bit_(settings.bridge_mode && settings.version != mqtt::Version::v5),
      will_retain_(settings.outgoing_retain),
      sender_(settings.version),
      receiver_(settings) {}

// ---------------------------------------------------------------- the connection

void Client::opened(Now now) {
  state_ = State::connecting;
  input_.clear();
  output_.clear();
  last_sent_ = now.mono;
  mqtt::Connect connect{.version = settings_.version,
                        .bridge = bridge_bit_,
                        .clean_start = settings_.clean_start,
                        .keep_alive_s = settings_.keepalive_s,
                        .client_id = settings_.client_id,
                        .session_expiry_s = settings_.clean_start ? 0 : session_never_expires,
                        .receive_maximum = Receiver::window};
  if (!settings_.username.empty()) connect.username = settings_.username;
  if (!settings_.password.empty()) connect.password = settings_.password;
  if (settings_.notifications == Notifications::on)
    connect.will = {
        .topic = settings_.notification_topic, .payload = "0", .qos = will_qos_, .retain = will_retain_};
  mqtt::encode_packet(connect, settings_.version, output_);
}

void Client::received(std::string_view bytes, Now now) {
  last_received_ = now.mono;
  ping_sent_.reset();
  const bool buffered = !input_.empty();
  if (buffered) bytes = input_.append(bytes);
  const mqtt::DecodeOptions options{
      .role = mqtt::Role::client, .version = settings_.version, .strict = false};
  while (state_ != State::closed) {
    const mqtt::DecodeResult result = decoder_.decode(bytes, options);
    if (result.status == mqtt::DecodeStatus::need_more) break;
    if (result.status == mqtt::DecodeStatus::error) {
      return closed(
          fmt::format("invalid packet: {}{}", result.text, connected() ? "" : "; check proto_ver and ssl"),
          true);
    }
    handle(decoder_.packet(), now);
    bytes.remove_prefix(result.size);
  }
  if (buffered) {
    input_.erase(0, input_.size() - bytes.size());
  } else {
    input_ = bytes;
  }
}

void Client::sent(bool partly, Now now) {
  last_sent_ = now.mono;
  if (!partly) return;
  last_progress_ = now.mono;
  if (ping_sent_) ping_sent_ = now.mono;
}

void Client::closed(std::string error, bool suspicious) {
  state_ = State::closed;
  retained_.clear();
  refused_.clear();
  resubscribe_at_.reset();
  receiver_.disconnected();
  sender_.disconnected(error, suspicious);
  if (!std::exchange(next_batch_, {}).empty()) events_.written = {.error = error};
  events_.connected = false;
  events_.failure = std::move(error);
}

void Client::disconnect() {
  if (connected() && settings_.notifications != Notifications::on)
    output_ += mqtt::make_disconnect(Reason::normal_disconnection, settings_.version).bytes();
}

// ---------------------------------------------------------------- packets

void Client::handle(const mqtt::Packet& packet, Now now) {
  const auto* connack = std::get_if<mqtt::Connack>(&packet);
  if (const auto* disconnect = std::get_if<mqtt::Disconnect>(&packet)) return handle_disconnect(*disconnect);
  if ((connack != nullptr) == connected() || std::holds_alternative<mqtt::Auth>(packet))
    return closed("the remote broker sent a packet out of order", false);
  if (connack != nullptr) return handle_connack(*connack, now);
  if (const auto* publish = std::get_if<mqtt::Publish>(&packet)) return handle_publish(*publish, now);
  if (const auto* suback = std::get_if<mqtt::Suback>(&packet)) return handle_suback(*suback, now);
  if (std::holds_alternative<mqtt::Pingresp>(packet)) return sender_.ping_answered();
  const auto* ack = std::get_if<mqtt::Ack>(&packet);
  if (ack == nullptr) return;
  if (ack->type == mqtt::PacketType::pubrel) return receiver_.released(ack->packet_id, output_);
  last_progress_ = now.mono;
  ack_timeouts_ = 0;
  sender_.acknowledged(*ack, output_);
}

void Client::handle_connack(const mqtt::Connack& connack, Now now) {
  if (mqtt::is_error(connack.reason)) return handle_refusal(connack);
  state_ = State::connected;
  events_.connected = true;
  keepalive_ = std::chrono::seconds(connack.server_keep_alive_s.value_or(settings_.keepalive_s));
  warned_of_topic_ = false;
  connected_at_ = now.wall;
  announce_ = settings_.notifications == Notifications::on;
  awaited_retained_ = settings_.send_retained ? settings_.forwards.size() : 0;
  // The CONNACK of MQTT 3.1 does not tell.
  const bool session_present =
      settings_.version == mqtt::Version::v3_1 ? !settings_.clean_start : connack.session_present;
  sender_.connected(limits_of(settings_, connack), session_present);
  receiver_.connected(connack.session_present);
  subscribe();
  warn_of_lost_retain_flag();
}

/// An MQTT 3 broker clears the flag on live messages, unless it knows that the subscriber is a bridge.
void Client::warn_of_lost_retain_flag() {
  const auto is_published = [](const rule::BridgeTopic& one) { return one.source.empty(); };
  if (settings_.version == mqtt::Version::v5 || bridge_bit_ ||
      std::ranges::none_of(settings_.subscriptions, is_published) || std::exchange(warned_of_retain_, true))
    return;
  log_.warning(
      "bridge {}: received messages lose their retain flag, so retained messages here become outdated; set "
      "proto_ver = mqttv5, or bridge_mode = true if the remote broker supports it",
      name_);
}

void Client::handle_refusal(const mqtt::Connack& connack) {
  if (connack.reason == Reason::unsupported_protocol_version) {
    events_.try_again = std::exchange(bridge_bit_, false);
  } else if (connack.reason == Reason::retain_not_supported) {
    events_.try_again = std::exchange(will_retain_, false);
  } else if (connack.reason == Reason::qos_not_supported) {
    events_.try_again = std::exchange(will_qos_, mqtt::QoS::at_most_once) != mqtt::QoS::at_most_once;
  }
  closed("the remote broker refused the connection: " + reason_text(connack.reason, connack.reason_string),
         false);
}

/// One packet for each filter, because some services limit the filters of a packet.
void Client::subscribe() {
  const auto& wanted = settings_.subscriptions;
  auto packet_id = static_cast<mqtt::PacketId>(first_subscribe_id + wanted.size());
  for (const rule::BridgeTopic& forward : settings_.forwards) {
    if (!settings_.attempt_unsubscribe) break;
    const std::string filter = forward.rename(forward.filter, settings_.node);
    if (!topic::is_valid_filter(filter) ||
        std::ranges::count(wanted, filter, &rule::BridgeTopic::filter) != 0)
      continue;
    const std::string_view filters[] = {filter};
    mqtt::encode_packet(mqtt::Unsubscribe{.packet_id = packet_id++, .filters = filters}, settings_.version,
                        output_);
  }
  for (std::size_t i = 0; i < wanted.size(); ++i) subscribe_to(i);
}

void Client::subscribe_to(std::size_t index) {
  const rule::BridgeTopic& one = settings_.subscriptions[index];
  const mqtt::Subscription subscription[] = {
      {.filter = one.subscribe_as, .qos = one.qos, .no_local = one.no_local, .retain_as_published = true}};
  const auto packet_id = static_cast<mqtt::PacketId>(first_subscribe_id + index);
  mqtt::encode_packet(mqtt::Subscribe{.packet_id = packet_id, .subscriptions = subscription},
                      settings_.version, output_);
}

void Client::handle_suback(const mqtt::Suback& suback, Now now) {
  const std::size_t index = static_cast<mqtt::PacketId>(suback.packet_id - first_subscribe_id);
  if (index >= settings_.subscriptions.size() || suback.codes.empty()) return;
  if (!mqtt::is_error(suback.codes[0])) return void(refused_.erase(index));
  const std::string error = fmt::format("the remote broker refused the subscription to {}: {}",
                                        settings_.subscriptions[index].subscribe_as,
                                        reason_text(suback.codes[0], suback.reason_string));
  if (refused_.emplace(index, error).second) log_.warning("bridge {}: {}", name_, error);
  resubscribe_at_ = now.mono + settings_.ack_timeout;
}

std::string Client::problem() const {
  if (!refused_.empty()) return refused_.begin()->second;
  return sender_.lacks_qos2() ? "the remote broker does not acknowledge QoS 2, so QoS 1 is used" : "";
}

void Client::handle_publish(const mqtt::Publish& publish, Now now) {
  if (publish.topic_alias != 0)
    return closed("the remote broker used a topic alias that was not allowed", false);
  if (receiver_.received(publish, now) || std::exchange(warned_of_topic_, true)) return;
  log_.warning("bridge {}: dropping messages such as one on {}, which no subscription maps to a local topic",
               name_, publish.topic);
}

void Client::handle_disconnect(const mqtt::Disconnect& disconnect) {
  closed("the remote broker disconnected: " + reason_text(disconnect.reason, disconnect.reason_string),
         may_concern_message(disconnect.reason));
}

// ---------------------------------------------------------------- messages

void Client::write(std::vector<Outgoing> batch) {
  next_batch_ = std::move(batch);
}

void Client::add_retained(std::span<const mqtt::MessagePtr> messages, Now now) {
  if (!connected()) return;
  retained_.add(messages, settings_);
  --awaited_retained_;
  retained_at_ = now.mono + backlog_pause;
}

void Client::committed(std::uint64_t offer, bool accepted, Now now) {
  excuse_silence(now);
  receiver_.committed(offer, accepted, now.mono);
}

Client::Events Client::advance(Now now) {
  if (connected()) check_timeouts(now);
  send_batches(now);
  receiver_.acknowledge(output_);
  events_.offers = receiver_.take_offers(now.mono);
  if (state_ == State::closed) output_.clear();
  return std::exchange(events_, {});
}

void Client::send_batches(Now now) {
  do {
    if (!sender_.awaits_ack()) last_progress_ = now.mono;
    sender_.fill(output_, now.wall);
    if (auto result = sender_.take_result()) finish_batch(*std::move(result), now);
  } while (connected() && !sender_.busy() && start_batch(now));
}

bool Client::start_batch(Now now) {
  if (std::exchange(announce_, false)) {
    const mqtt::Publish up{.topic = settings_.notification_topic,
                           .payload = "1",
                           .qos = mqtt::QoS::at_least_once,
                           .retain = true};
    sender_.start({{.id = hash_bytes(up.topic), .record = rule::BridgeRecord{.publish = up}}});
    return true;
  }
  if (awaited_retained_ > 0) return false;
  for (const Outgoing& message : next_batch_) {
    if (message.record && message.record->publish.retain) retained_.supersede(message.record->publish.topic);
  }
  // Retained messages are newer than the backlog, and older than what was published after connecting.
  const bool retained_first =
      next_batch_.empty() ? now.mono >= retained_at_ : next_batch_.front().created_at > connected_at_;
  if (retained_first && !retained_.empty()) {
    sender_.start(retained_.take(retained_batch_size));
    return true;
  }
  sending_records_ = !next_batch_.empty();
  if (sending_records_) sender_.start(std::exchange(next_batch_, {}));
  return sending_records_;
}

void Client::finish_batch(rule::BatchResult result, Now now) {
  if (std::exchange(sending_records_, false)) {
    events_.written = std::move(result);
    retained_at_ = now.mono + backlog_pause;
    if (sender_.was_stopped_by_quota() && !std::exchange(warned_of_quota_, true))
      log_.warning(
          "bridge {}: all messages wait for one that exceeds a remote quota; if that quota concerns single "
          "topics, set park_over_quota = true",
          name_);
  } else if (!result.rejections.empty() || (connected() && !result.error.empty())) {
    log_.warning("bridge {}: a retained message or notification was not sent: {}", name_,
                 result.rejections.empty() ? result.error : result.rejections.front().error);
  }
}

// ---------------------------------------------------------------- time

/// Nothing is read while the receiver is full, so the silence is not the peer's.
void Client::excuse_silence(Now now) {
  if (!receiver_.full()) return;
  last_received_ = last_progress_ = now.mono;
  ping_sent_.reset();
}

void Client::check_timeouts(Now now) {
  excuse_silence(now);
  if (resubscribe_at_ && now.mono >= *resubscribe_at_) {
    resubscribe_at_.reset();
    for (const auto& [index, error] : refused_) subscribe_to(index);
  }
  if (const auto due = ack_deadline(); due && now.mono >= *due) {
    ++ack_timeouts_;
    sender_.note_unanswered();
    return closed("the remote broker did not acknowledge within retry_interval", false);
  }
  if (const auto due = ping_deadline(); !due || now.mono < *due) return;
  if (ping_sent_) return closed("the remote broker did not answer within keepalive", false);
  output_ += mqtt::make_pingreq().bytes();
  ping_sent_ = last_sent_ = now.mono;
}

std::optional<TimePoint> Client::ping_deadline() const {
  if (!connected() || keepalive_ == Duration::zero()) return std::nullopt;
  return ping_sent_.value_or(std::min(last_sent_, last_received_)) + keepalive_;
}

/// The limit grows with each timeout, so that a large message gets through a slow link in the end.
std::optional<TimePoint> Client::ack_deadline() const {
  if (!connected() || !sender_.busy()) return std::nullopt;
  return last_progress_ + settings_.ack_timeout * (1 << std::min(ack_timeouts_, ack_timeout_doublings_max));
}

std::optional<TimePoint> Client::deadline() const {
  const bool retained_waits = !retained_.empty() && !sender_.busy() && awaited_retained_ == 0;
  std::optional<TimePoint> first;
  for (const auto& due : {ping_deadline(), ack_deadline(), receiver_.retry_at(), resubscribe_at_,
                          retained_waits ? std::optional(retained_at_) : std::nullopt}) {
    if (due && (!first || *due < *first)) first = due;
  }
  return first;
}

}  // namespace meshmq::bridge
