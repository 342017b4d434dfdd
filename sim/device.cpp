#include "sim/device.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/scenario.hpp"

namespace meshmq::sim {

namespace {

constexpr std::size_t payload_bytes = 40;  ///< large enough to be paged
constexpr mqtt::PacketId first_subscribe_id = 0xFFFF;
constexpr mqtt::PacketId change_id = 0xFFFE;

}  // namespace

/// The padding is random, so that links cannot compress it.
std::string Device::payload_of(MessageId message, std::size_t padding) {
  std::string payload =
      fmt::format("{:<{}}", padding == 0 ? std::to_string(message) : fmt::format("{} {}", message, padding),
                  payload_bytes);
  for (Random random(message); payload.size() < payload_bytes + padding;)
    payload += std::to_string(random.next());
  payload.resize(payload_bytes + padding);
  return payload;
}

void Device::connect(const std::shared_ptr<Process>& process) {
  process_ = process;
  connection_ = process->connect(shared_from_this(), settings.zone);
  constexpr std::uint32_t outlasts_faults_s = 4 * 3600;  // LongFaults last for up to about two hours
  mqtt::Connect packet{.version = version_,
                       .clean_start = settings.clean_start,
                       .client_id = id_,
                       .session_expiry_s = settings.persistent ? outlasts_faults_s : 0};
  if (settings.has_username) packet.username = id_;
  if (!settings.other_username.empty()) packet.username = settings.other_username;
  const std::string will = payload_of(settings.will.value_or(0));
  if (settings.will)
    packet.will = {.topic = settings.will_topic, .payload = will, .qos = mqtt::QoS::at_least_once};
  send(packet);
}

void Device::vanish() {
  if (idle()) return;
  if (const auto process = process_.lock()) process->close(connection_);
  connection_->client.reset();
  closed();
}

void Device::closed() {
  connection_.reset();
  ready_ = false;
  change_confirmed_ = nullptr;
  if (settings.persistent) return;
  subscribed_ = false;
  sent_.clear();
  unreleased_.clear();
}

std::list<Device::Sent>::iterator Device::find(mqtt::PacketId packet_id) {
  return std::find_if(sent_.begin(), sent_.end(),
                      [&](const Sent& sent) { return sent.packet_id == packet_id; });
}

/// Ids are used again as soon as they are free: a node that remembers one for too long loses a message.
void Device::publish(MessageId message, const std::string& topic, mqtt::QoS qos, bool retain,
                     std::uint32_t expiry_s) {
  if (qos == mqtt::QoS::at_most_once) return transmit({0, message, topic, qos, retain, expiry_s}, false);
  mqtt::PacketId packet_id = 1;
  while (find(packet_id) != sent_.end()) ++packet_id;
  transmit(sent_.emplace_back(Sent{packet_id, message, topic, qos, retain, expiry_s}), false);
}

void Device::transmit(const Sent& sent, bool again) {
  if (sent.released) return send(mqtt::Ack{.type = mqtt::PacketType::pubrel, .packet_id = sent.packet_id});
  if (again) listener_.retransmitted(sent.message);
  const std::string payload = payload_of(sent.message);
  mqtt::Publish packet{.topic = sent.topic, .payload = payload, .qos = sent.qos};
  packet.packet_id = sent.packet_id;
  packet.retain = sent.retain;
  packet.expiry_s = sent.expiry_s;
  packet.dup = again;
  send(packet);
}

void Device::bytes(const std::string& data) {
  for (std::string_view rest = data; !rest.empty() && !idle();) {
    const mqtt::DecodeResult result =
        decoder_.decode(rest, {.role = mqtt::Role::client, .version = version_});
    if (result.status != mqtt::DecodeStatus::packet) return listener_.violated("cannot decode");
    rest.remove_prefix(result.size);
    std::visit([this](const auto& packet) { handle(packet); }, decoder_.packet());
  }
}

void Device::handle(const mqtt::Connack& packet) {
  if (packet.reason != mqtt::ReasonCode::success) return vanish();
  ready_ = true;
  listener_.connected();
  if (!packet.session_present) {
    if (std::exchange(subscribed_, false)) listener_.lost_session();
    unreleased_.clear();
  }
  for (const Sent& sent : sent_) transmit(sent, true);
  if (!subscribed_) return send_subscribe(filter_, first_subscribe_id);
  if (settings.resubscribes) subscribe(filter_, [] {});
}

void Device::send_subscribe(std::string_view filter, mqtt::PacketId packet_id) {
  const mqtt::Subscription subscription{.filter = filter, .qos = settings.subscription_qos};
  if (settings.resubscribes && version_ == mqtt::Version::v5) ++last_subscription_id_;
  send(mqtt::Subscribe{
      .packet_id = packet_id, .subscription_id = last_subscription_id_, .subscriptions = {&subscription, 1}});
}

void Device::subscribe(std::string_view filter, std::function<void()> confirmed) {
  change_confirmed_ = std::move(confirmed);
  send_subscribe(filter, change_id);
}

void Device::unsubscribe(std::string_view filter, std::function<void()> confirmed) {
  change_confirmed_ = std::move(confirmed);
  send(mqtt::Unsubscribe{.packet_id = change_id, .filters = {&filter, 1}});
}

void Device::end_change(std::span<const mqtt::ReasonCode> codes) {
  const std::function<void()> confirmed = std::exchange(change_confirmed_, nullptr);
  if (!confirmed) return listener_.violated("gets a SUBACK or UNSUBACK for nothing");
  if (codes.empty() || !mqtt::is_error(codes[0])) confirmed();
}

void Device::handle(const mqtt::Suback& packet) {
  if (packet.packet_id == change_id) return end_change(packet.codes);
  subscribed_ = !mqtt::is_error(packet.codes[0]);
  if (subscribed_) listener_.subscribed();
  // A full disk refuses subscriptions. A consumer tries again, or its queue would never be read.
  if (!subscribed_ && (filter_.starts_with("$queue/") || filter_.starts_with("$share/"))) vanish();
}

void Device::handle(const mqtt::Publish& packet) {
  if (packet.payload.size() < payload_bytes) return listener_.violated("gets a short payload");
  const MessageId message = std::stoull(std::string(packet.payload));
  if (packet.payload != payload_of(message, packet.payload.size() - payload_bytes))
    return listener_.violated("gets a wrong payload");
  if (packet.qos == mqtt::QoS::at_most_once) return listener_.received(message, packet.retain);
  const bool once = packet.qos == mqtt::QoS::exactly_once;
  if (!once && settings.rejects && settings.rejects(message)) {
    return send(mqtt::Ack{.type = mqtt::PacketType::puback,
                          .packet_id = packet.packet_id,
                          .reason = mqtt::ReasonCode::unspecified_error});
  }
  send(mqtt::Ack{.type = once ? mqtt::PacketType::pubrec : mqtt::PacketType::puback,
                 .packet_id = packet.packet_id});
  if (!once || unreleased_.try_emplace(packet.packet_id, message).second) {
    if (once) received_once_.insert(message);
    return listener_.received(message, packet.retain);
  }
  const MessageId known = unreleased_[packet.packet_id];
  // An outdated replica may repeat a message that was completed, under an id that is in use again.
  if (known != message && !received_once_.contains(message))
    listener_.violated(fmt::format("gets {} under the packet id of {}", message, known));
}

void Device::handle(const mqtt::Ack& packet) {
  if (packet.type == mqtt::PacketType::pubrel) {
    if (const auto released = unreleased_.extract(packet.packet_id)) listener_.released(released.mapped());
    return send(mqtt::Ack{.type = mqtt::PacketType::pubcomp, .packet_id = packet.packet_id});
  }
  const auto sent = find(packet.packet_id);
  if (sent == sent_.end()) return listener_.violated("acknowledgement for nothing");
  const bool taken = packet.type != mqtt::PacketType::pubcomp && !mqtt::is_error(packet.reason);
  if (taken) listener_.acknowledged(sent->message);
  if (!taken || packet.type == mqtt::PacketType::puback) return (void)sent_.erase(sent);
  sent->released = true;
  transmit(*sent, false);
}

}  // namespace meshmq::sim
