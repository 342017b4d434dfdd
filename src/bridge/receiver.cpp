#include "bridge/receiver.hpp"

#include <algorithm>

#include "mqtt/encoder.hpp"
#include "topic/filter.hpp"
#include "topic/reserved.hpp"

namespace meshmq::bridge {

namespace {

constexpr std::size_t received_entries_max = std::size_t{8} * Receiver::window;
constexpr std::size_t received_bytes_max = std::size_t{16} << 20;
constexpr Duration refusal_pause = std::chrono::milliseconds(250);

/// Whether `strip` has uncovered a reserved prefix that no matching subscription names.
bool enters_reserved(std::span<const rule::BridgeTopic> subscriptions, std::string_view remote,
                     std::string_view local) {
  topic::ReservedPrefixes named;
  if (named.cover(local)) return false;
  for (const rule::BridgeTopic& one : subscriptions) {
    if (!one.source.empty() || !topic::matches(one.filter, remote)) continue;
    named |= topic::ReservedPrefixes::named_in(one.filter);
    named |= topic::ReservedPrefixes::named_in(one.add);
  }
  return !named.cover(local);
}

}  // namespace

void Receiver::connected(bool session_present) {
  if (!session_present) unreleased_.clear();
}

void Receiver::disconnected() {
  // The peer repeats what it still wants acknowledged.
  for (Entry& entry : entries_) entry.packet_id = 0;
}

bool Receiver::received(const mqtt::Publish& publish, Now now) {
  bool wanted = publish.qos == mqtt::QoS::exactly_once && !unreleased_.insert(publish.packet_id).second;
  if (!wanted) {
    const auto route = rule::find_route(settings_.subscriptions, publish.topic, settings_.node);
    if (route && !enters_reserved(settings_.subscriptions, publish.topic, route->topic))
      wanted = add(publish, route->topic, {}, now);
    std::vector<std::string_view> sources;
    for (const rule::BridgeTopic& one : settings_.subscriptions) {
      if (one.source.empty() || !topic::matches(one.filter, publish.topic)) continue;
      if (std::ranges::count(sources, one.source) != 0) continue;
      sources.emplace_back(one.source);
      wanted = add(publish, one.rename(publish.topic, settings_.node), one.source, now) || wanted;
    }
  }
  if (publish.packet_id != 0) entries_.push_back({.packet_id = publish.packet_id, .qos = publish.qos});
  return wanted;
}

bool Receiver::add(const mqtt::Publish& publish, std::string_view topic, const std::string& source, Now now) {
  if (!topic::is_valid_name(topic)) return false;
  mqtt::MessagePtr message = mqtt::Message::make({.topic = topic,
                                                  .payload = publish.payload,
                                                  .properties = publish.properties,
                                                  .publisher = settings_.local_client_id,
                                                  .qos = publish.qos,
                                                  .retain = publish.retain,
                                                  .expiry_s = publish.expiry_s,
                                                  .created_at = now.wall});
  bytes_ += message->footprint();
  entries_.push_back(
      {.state = State::waiting, .offer = {first_ + entries_.size(), source, std::move(message)}});
  return true;
}

void Receiver::released(mqtt::PacketId packet_id, std::string& out) {
  unreleased_.erase(packet_id);
  out += mqtt::make_ack(mqtt::PacketType::pubcomp, packet_id, mqtt::ReasonCode::success, settings_.version)
             .bytes();
}

bool Receiver::full() const {
  return entries_.size() >= received_entries_max || bytes_ >= received_bytes_max;
}

std::vector<Offer> Receiver::take_offers(TimePoint now) {
  std::vector<Offer> offers;
  for (next_ = std::max(next_, first_); next_ < first_ + entries_.size(); ++next_) {
    Entry& entry = entries_[next_ - first_];
    if (entry.state != State::waiting) continue;
    if (retry_at_ && (offered_ > 0 || now < *retry_at_)) break;
    entry.state = State::offered;
    ++offered_;
    offers.push_back(entry.offer);
  }
  return offers;
}

void Receiver::committed(std::uint64_t number, bool accepted, TimePoint now) {
  Entry& entry = entries_[number - first_];
  --offered_;
  // QoS 0 has no flow control: waiting would soon keep the bridge from reading its own acknowledgements.
  if (accepted || entry.offer.message->qos() == mqtt::QoS::at_most_once) {
    entry.state = State::done;
    if (number < next_) retry_at_.reset();
    return;
  }
  entry.state = State::waiting;
  next_ = std::min(next_, number);
  retry_at_ = now + refusal_pause;
}

void Receiver::acknowledge(std::string& out) {
  for (; !entries_.empty() && entries_.front().state == State::done; entries_.pop_front(), ++first_) {
    const Entry& entry = entries_.front();
    if (entry.offer.message) bytes_ -= entry.offer.message->footprint();
    if (entry.packet_id == 0) continue;
    const auto type =
        entry.qos == mqtt::QoS::exactly_once ? mqtt::PacketType::pubrec : mqtt::PacketType::puback;
    out += mqtt::make_ack(type, entry.packet_id, mqtt::ReasonCode::success, settings_.version).bytes();
  }
}

std::optional<TimePoint> Receiver::retry_at() const {
  return offered_ == 0 ? retry_at_ : std::nullopt;
}

}  // namespace meshmq::bridge
