#include "broker/channel/receiving.hpp"
#include "broker/channel/refusal_reasons.hpp"

namespace meshmq::broker {

using mqtt::PacketType;
using mqtt::ReasonCode;

void Receiving::open(ConnId conn, Peer&& peer, Now now) {
  Channel& channel = world_.channels.open(conn);
  channel.zone = &world_.zones.zone(peer.zone);
  channel.listener_port = peer.listener_port;
  channel.peer = std::make_unique<Peer>(std::move(peer));
  channel.last_received = now.mono;
  world_.observation.refusals.set_time(now);
  world_.timers.arm(conn, now.mono + channel.zone->idle_timeout, now.mono);
}

void Receiving::drained(ConnId conn, Now now) {
  Channel* channel = world_.channels.find(conn);
  if (channel == nullptr || channel->state != ChannelState::connected) return;
  channel->session->congested = channel->session->access.is_paused();
  world_.sender.resume(*channel, PauseReason::output);
  world_.delivery.pump(*channel->session, now);
}

std::size_t Receiving::handle(ConnId conn, std::string_view bytes, Now now) {
  Channel* channel = world_.channels.find(conn);
  if (channel == nullptr) return 0;
  std::size_t taken = 0;
  // A paused client's buffered input is not processed either; resume_reading() passes it in again.
  while (is_open(channel->state) && channel->paused == 0 && taken < bytes.size()) {
    const mqtt::DecodeOptions options{mqtt::Role::server, channel->version, channel->zone->packet_bytes_max,
                                      channel->zone->strict};
    const mqtt::DecodeResult result = decoder_.decode(bytes.substr(taken), options);
    const bool wrong_start = channel->state == ChannelState::connecting && result.type != PacketType::connect;
    if (result.status == mqtt::DecodeStatus::error || wrong_start) {
      handle_broken(*channel, result, bytes, now);
      break;
    }
    if (result.status == mqtt::DecodeStatus::need_more) {
      if (channel->session == nullptr) limit_unauthenticated(*channel, bytes.size() - taken, now);
      // On a slow link a large packet can outlast the keepalive, and no PINGREQ can pass it.
      if (channel->state == ChannelState::connected &&
          bytes.size() - taken >= mqtt::Message::large_payload_bytes)
        channel->last_received = now.mono;
      break;
    }
    // An ordinary subscription receives messages published right after it; a shared one is not effective
    // before SUBACK.
    if (result.type == PacketType::publish && to_.subscribing.awaits_group(*channel)) {
      world_.sender.pause(*channel, PauseReason::group);
      break;
    }
    if (channel->session != nullptr && channel->session->journal && awaits_disk(*channel, result.type)) {
      world_.sender.pause(*channel, PauseReason::acks);
      break;
    }
    if (channel->auth && to_.authorizing.holds_back(*channel, result.type, decoder_, now)) break;
    if (channel->state == ChannelState::connecting) {
      to_.connecting.handle(*channel, *std::get_if<mqtt::Connect>(&decoder_.packet()),
                            bytes.substr(taken, result.size), now);
    } else if (const auto limited =
                   to_.throttling.on() ? throttle(*channel, result, now) : Throttling::Decision()) {
      if (limited.waits) break;
    } else if (const Verdict fatal = handle_packet(*channel, result.type, now)) {
      to_.closing.fail(*channel, *fatal, now);
    }
    if (channel->state == ChannelState::waiting) return 0;
    if (channel->state == ChannelState::moved) {
      world_.channels.erase(conn);
      return 0;
    }
    taken += result.size;
    ++world_.metrics.packets_received;
  }
  if (taken > 0) channel->last_received = now.mono;
  world_.metrics.bytes_received += taken;
  return taken;
}

/// Packets of ordinary size are exempt, so such clients can connect whatever other unauthenticated ones do.
void Receiving::limit_unauthenticated(Channel& channel, std::size_t unfinished_bytes, Now now) {
  constexpr std::size_t ordinary_bytes = 16 * 1024;
  constexpr std::uint32_t together_bytes = 16 * 1024 * 1024;
  if (unfinished_bytes <= ordinary_bytes) return;
  std::erase_if(unfinished_, [&](const Unfinished& packet) {
    const Channel* other = world_.channels.find(packet.conn, packet.generation);
    return other == nullptr || other == &channel || other->session != nullptr ||
           other->state == ChannelState::closed;
  });
  unfinished_.push_back({channel.conn, channel.generation, unfinished_bytes});
  std::size_t sum = 0;
  for (const Unfinished& packet : unfinished_) sum += packet.bytes;
  if (sum <= std::max(together_bytes, channel.zone->packet_bytes_max)) return;
  constexpr std::string_view text =
      "incomplete packets before CONNACK exceed both 16 MB and mqtt.max_packet_size";
  to_.closing.fail(channel, {ReasonCode::server_busy, text, CloseReason::limit}, now);
}

/// QoS 2 messages are routed once they are on disk. No later packet of the client overtakes them, except
/// acknowledgements.
bool Receiving::awaits_disk(const Channel& channel, PacketType type) {
  const JournalState& state = *channel.session->journal;
  if (state.deferred_bytes > world_.config.output_bytes_max) return true;
  if (state.qos2_records.empty()) return false;
  if (type == PacketType::publish) return decoder_.publish().qos != mqtt::QoS::exactly_once;
  return type < PacketType::puback || type > PacketType::pubcomp;
}

Throttling::Decision Receiving::throttle(Channel& channel, const mqtt::DecodeResult& result, Now now) {
  const mqtt::Publish* publish = result.type == PacketType::publish ? &decoder_.publish() : nullptr;
  const Throttling::Decision decision = to_.throttling.judge(channel, publish, result.size, now);
  if (!decision.refusal) return decision;
  const Verdict fatal = to_.publishing.handle_over_quota(channel, decoder_.publish(), *decision.refusal);
  if (fatal) to_.closing.fail(channel, *fatal, now);
  return decision;
}

void Receiving::handle_broken(Channel& channel, const mqtt::DecodeResult& result, std::string_view bytes,
                              Now now) {
  if (channel.state == ChannelState::connecting) {
    if (const std::string_view text = foreign_protocol(bytes); !text.empty())
      return to_.closing.fail(
          channel, {result.type == PacketType::connect ? result.reason : ReasonCode::protocol_error, text},
          now);
    to_.connecting.handle_broken(channel, result, now);
    return;
  }
  const bool too_large = result.reason == ReasonCode::packet_too_large;
  to_.closing.fail(channel,
                   {result.reason, result.text, too_large ? CloseReason::limit : CloseReason::protocol_error},
                   now);
}

[[gnu::always_inline]] inline Verdict Receiving::handle_packet(Channel& channel, PacketType type, Now now) {
  Metrics& metrics = world_.metrics;
  const mqtt::Packet& packet = decoder_.packet();
  if (channel.state == ChannelState::connected) {
    ++channel.session->traffic.packets_received;
  } else if (type != PacketType::auth && type != PacketType::disconnect) {
    // [MQTT-3.1.2-30]
    return Fatal{ReasonCode::protocol_error, "a packet other than AUTH or DISCONNECT before CONNACK"};
  }
  switch (type) {
    case PacketType::publish:
      return to_.publishing.handle(channel, decoder_.publish(), now);
    case PacketType::puback:
    case PacketType::pubrec:
    case PacketType::pubrel:
    case PacketType::pubcomp:
      return handle_ack(channel, decoder_.ack(), now);
    case PacketType::subscribe:
      ++metrics.packets_subscribe_received;
      return to_.subscribing.handle(channel, *std::get_if<mqtt::Subscribe>(&packet));
    case PacketType::unsubscribe:
      ++metrics.packets_unsubscribe_received;
      return to_.subscribing.handle(channel, *std::get_if<mqtt::Unsubscribe>(&packet));
    case PacketType::pingreq:
      ++metrics.packets_pingreq_received;
      world_.sender.pingresp(channel);
      return std::nullopt;
    case PacketType::disconnect:
      return to_.closing.handle(channel, *std::get_if<mqtt::Disconnect>(&packet), now);
    case PacketType::connect:
      // [MQTT-3.1.0-2]
      return Fatal{ReasonCode::protocol_error, "a second CONNECT"};
    case PacketType::auth:
      return to_.authenticating.handle(channel, *std::get_if<mqtt::Auth>(&packet));
    default:
      return Fatal{ReasonCode::protocol_error, "a packet that only servers send"};
  }
}

[[gnu::always_inline]] inline Verdict Receiving::handle_ack(Channel& channel, const mqtt::Ack& packet,
                                                            Now now) {
  Metrics& metrics = world_.metrics;
  switch (packet.type) {
    case PacketType::puback:
      ++metrics.packets_puback_received;
      return to_.acknowledging.handle_puback(channel, packet, now);
    case PacketType::pubrec:
      ++metrics.packets_pubrec_received;
      return to_.acknowledging.handle_pubrec(channel, packet, now);
    case PacketType::pubcomp:
      ++metrics.packets_pubcomp_received;
      return to_.acknowledging.handle_pubcomp(channel, packet, now);
    default:
      ++metrics.packets_pubrel_received;
      to_.publishing.handle_pubrel(channel, packet);
      return std::nullopt;
  }
}

}  // namespace meshmq::broker
