#include "bridge/sender.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/json.hpp"
#include "mqtt/encoder.hpp"
#include "rule/actions/bridge_settings.hpp"
#include "sasl/base64.hpp"
#include "topic/filter.hpp"

namespace meshmq::bridge {

namespace {

using mqtt::PacketType;
using mqtt::QoS;
using mqtt::ReasonCode;
using rule::Outcome;

/// Nothing more is encoded while this much waits for the socket.
constexpr std::size_t output_bytes_max = std::size_t{256} * 1024;
/// MQTT 3 has no Receive Maximum, and mosquitto by default holds no more unreleased messages than this.
constexpr std::uint16_t mqtt3_qos2_window_max = 20;
constexpr unsigned strikes_min = 3;
constexpr unsigned strikes_doublings_max = 8;

std::string describe(const mqtt::Publish& publish) {
  const bool is_text = topic::is_valid_utf8(publish.payload);
  return Json::object({{"topic", publish.topic},
                       {"qos", static_cast<int>(publish.qos)},
                       {"retain", publish.retain},
                       {"payload", is_text ? Json(publish.payload)
                                           : Json::object({{"base64", sasl::to_base64(publish.payload)}})}})
      .text();
}

}  // namespace

void Sender::connected(const SendLimits& limits, bool session_present) {
  limits_ = limits;
  session_resumed_ = session_present;
  if (!session_present) interrupted_.clear();
  ping_ = Ping::needed;
  unused_.clear();
  std::ranges::fill(slots_, Slot{.stale = session_present});
  std::vector<bool> reserved(slots_.size() + 1);
  for (const auto& [id, exchange] : interrupted_) reserved[exchange.packet_id] = true;
  for (std::size_t id = slots_.size(); id > 0; --id) {
    if (!reserved[id]) unused_.push_back(static_cast<mqtt::PacketId>(id));
  }
}

void Sender::note_unanswered() {
  if (std::ranges::count(slots_, Awaits::pubrec, &Slot::awaits) != 0) ++qos2_failures_;
}

void Sender::disconnected(std::string_view error, bool suspicious) {
  if (suspicious && suspect_in_flight_) note_unanswered();
  for (std::size_t i = 0; i < slots_.size(); ++i) {
    const Slot slot = std::exchange(slots_[i], {});
    if (slot.awaits == Awaits::nothing) continue;
    if (suspicious) blame(slot.index, error);
    if (slot.awaits != Awaits::puback && result_.outcomes[slot.index] == Outcome::retry)
      interrupted_[batch_[slot.index].id] = {static_cast<mqtt::PacketId>(i + 1), slot.awaits};
  }
  in_flight_ = 0;
  suspect_in_flight_ = false;
  next_ = batch_.size();
  if (busy()) result_.error = error;
}

void Sender::blame(std::size_t index, std::string_view error) {
  if (!suspect_in_flight_) {
    suspects_.insert(batch_[index].id);
    return;
  }
  // A peer that is out of space disconnects for every message, so each further rejection takes twice as long.
  if (++strikes_ < strikes_min << std::min(rejected_in_a_row_, strikes_doublings_max)) return;
  reject(index,
         fmt::format("the connection ended {} times after this message was sent ({})", strikes_, error));
  fatal_.insert(suspects_.extract(batch_[index].id));
  strikes_ = 0;
  ++rejected_in_a_row_;
  // The cause was the message, not its QoS.
  qos2_failures_ = 0;
}

void Sender::start(std::vector<Outgoing> batch) {
  batch_ = std::move(batch);
  result_ = {.outcomes = std::vector<Outcome>(batch_.size(), Outcome::retry)};
  next_ = 0;
  deferred_.reset();
  const auto is_qos2 = [](const Outgoing& one) {
    return one.record && one.record->publish.qos == QoS::exactly_once;
  };
  const bool cautious = version_ != mqtt::Version::v5 && std::ranges::any_of(batch_, is_qos2);
  window_ = cautious ? std::min(limits_.window, mqtt3_qos2_window_max) : limits_.window;
}

std::optional<rule::BatchResult> Sender::take_result() {
  if (!busy() || in_flight_ > 0 || next_ < batch_.size()) return std::nullopt;
  // Later messages are sent again behind the deferred one, so that the newest arrives last.
  const auto later =
      result_.outcomes.begin() + static_cast<std::ptrdiff_t>(deferred_.value_or(batch_.size()));
  std::replace(later, result_.outcomes.end(), Outcome::written, Outcome::retry);
  if (deferred_) {
    last_deferred_id_ = batch_[*deferred_].id;
    const auto& record = batch_[*deferred_].record;
    result_.rejections.push_back({*deferred_, result_.error, record ? describe(record->publish) : "{}"});
  }
  if (!over_quota_.empty()) report_keys_over_quota();
  batch_.clear();
  return std::move(result_);
}

bool Sender::waits_for_quota(std::size_t index) const {
  const std::optional<std::uint64_t>& key = batch_[index].key;
  const auto first = key ? over_quota_.find(*key) : over_quota_.end();
  return first != over_quota_.end() && first->second.index < index;
}

void Sender::report_keys_over_quota() {
  for (std::size_t i = 0; i < batch_.size(); ++i) {
    if (result_.outcomes[i] == Outcome::written && waits_for_quota(i)) result_.outcomes[i] = Outcome::retry;
  }
  for (auto& [key, why] : std::exchange(over_quota_, {})) {
    if (const auto& record = batch_[why.index].record) why.record = describe(record->publish);
    result_.outcomes[why.index] = Outcome::overloaded;
    result_.rejections.push_back(std::move(why));
  }
}

void Sender::fill(std::string& out, WallMillis now) {
  while (next_ < batch_.size() && out.size() < output_bytes_max && may_send_next(out))
    send(next_++, out, now);
}

bool Sender::may_send_next(std::string& out) {
  if (suspect_in_flight_ || in_flight_ >= window_) return false;
  // Otherwise each refused retry would deliver the messages behind it once more.
  if (in_flight_ > 0 && (batch_[next_ - 1].was_refused || batch_[next_ - 1].id == last_deferred_id_))
    return false;
  if (suspects_.empty() || !suspects_.contains(batch_[next_].id)) return true;
  if (in_flight_ == 0 && ping_ == Ping::needed) {
    out += mqtt::make_pingreq().bytes();
    ping_ = Ping::sent;
  }
  return in_flight_ == 0 && ping_ == Ping::answered;
}

void Sender::ping_answered() {
  if (ping_ == Ping::sent) ping_ = Ping::answered;
}

void Sender::send(std::size_t index, std::string& out, WallMillis now) {
  if (waits_for_quota(index)) return;
  const Outgoing& message = batch_[index];
  const bool is_suspect = !suspects_.empty() && suspects_.contains(message.id);
  if (!message.record) return reject(index, "the record was queued for another type of resource");
  if (!fatal_.empty() && fatal_.contains(message.id))
    return reject(index, "it has ended earlier connections");
  mqtt::Publish publish = message.record->publish;
  publish.qos = mqtt::min_qos(publish.qos, limits_.qos_max);
  if (lacks_qos2()) publish.qos = mqtt::min_qos(publish.qos, QoS::at_least_once);
  publish.retain = publish.retain && limits_.retain;
  if (const WallMillis end = message.record->expires_at; end != 0) {
    // [MQTT-3.3.2-5] An expired message is deleted.
    if (end <= now) return void(result_.outcomes[index] = Outcome::written);
    publish.expiry_s = static_cast<std::uint32_t>(std::min<WallMillis>((end - now + 999) / 1000, UINT32_MAX));
  }
  if (const std::size_t size = mqtt::PublishEncoder(publish, version_).size();
      size > limits_.packet_bytes_max)
    return reject(index,
                  fmt::format("the packet has {} bytes; max_packet_size or the remote broker allows {}", size,
                              limits_.packet_bytes_max));
  ping_ = Ping::needed;
  if (publish.qos == QoS::at_most_once) {
    result_.outcomes[index] = Outcome::written;
  } else {
    suspect_in_flight_ = is_suspect;
    if (!assign_packet_id(index, publish, out)) return;
  }
  mqtt::encode_packet(publish, version_, out);
}

/// Returns false if the peer has the message already, and only its PUBREL is repeated.
bool Sender::assign_packet_id(std::size_t index, mqtt::Publish& publish, std::string& out) {
  Awaits awaits = publish.qos == QoS::at_least_once ? Awaits::puback : Awaits::pubrec;
  if (const auto resumed = interrupted_.extract(batch_[index].id)) {
    publish.packet_id = resumed.mapped().packet_id;
    publish.dup = true;
    if (awaits == Awaits::pubrec) awaits = resumed.mapped().awaits;
  } else {
    publish.packet_id = unused_packet_id();
  }
  Slot& slot = slots_[publish.packet_id - 1U];
  const bool clears = awaits == Awaits::pubrec && slot.stale && !publish.dup;
  if (clears || awaits == Awaits::pubcomp)
    out += mqtt::make_ack(PacketType::pubrel, publish.packet_id, ReasonCode::success, version_).bytes();
  slot = {.awaits = awaits, .index = index, .stale = slot.stale && awaits == Awaits::puback};
  ++in_flight_;
  return awaits != Awaits::pubcomp;
}

mqtt::PacketId Sender::unused_packet_id() {
  if (unused_.empty() && slots_.size() >= rule::bridge_window_max) abandon_interrupted();
  if (unused_.empty()) {
    slots_.push_back({.stale = session_resumed_});
    return static_cast<mqtt::PacketId>(slots_.size());
  }
  const mqtt::PacketId id = unused_.back();
  unused_.pop_back();
  return id;
}

/// Their messages have left the queue in another way, or will be sent as new ones.
void Sender::abandon_interrupted() {
  for (const auto& [id, exchange] : interrupted_) unused_.push_back(exchange.packet_id);
  interrupted_.clear();
}

void Sender::acknowledged(const mqtt::Ack& ack, std::string& out) {
  const Awaits given = ack.type == PacketType::puback   ? Awaits::puback
                       : ack.type == PacketType::pubrec ? Awaits::pubrec
                                                        : Awaits::pubcomp;
  if (ack.packet_id > slots_.size()) return;
  Slot& slot = slots_[ack.packet_id - 1U];
  // RabbitMQ treats the message as one of QoS 1.
  const bool downgraded = !has_qos2_ && given == Awaits::puback && slot.awaits == Awaits::pubrec;
  if (slot.awaits != given && !downgraded) return;
  if (downgraded) qos2_failures_ = qos2_failures_max;
  has_qos2_ = has_qos2_ || given == Awaits::pubrec;
  if (mqtt::is_error(ack.reason) && given != Awaits::pubcomp) {
    refused(slot.index, ack);
  } else if (given == Awaits::pubrec) {
    // Not written yet: some brokers publish the message only when it is released.
    slot.awaits = Awaits::pubcomp;
    out += mqtt::make_ack(PacketType::pubrel, ack.packet_id, ReasonCode::success, version_).bytes();
    return;
  } else {
    result_.outcomes[slot.index] = Outcome::written;
    if (batch_[slot.index].created_at != 0) rejected_in_a_row_ = 0;
  }
  release(ack.packet_id);
}

void Sender::release(mqtt::PacketId packet_id) {
  Slot& slot = slots_[packet_id - 1U];
  slot.awaits = Awaits::nothing;
  unused_.push_back(packet_id);
  --in_flight_;
  if (!std::exchange(suspect_in_flight_, false)) return;
  suspects_.erase(batch_[slot.index].id);
  strikes_ = 0;
}

void Sender::refused(std::size_t index, const mqtt::Ack& ack) {
  std::string error = fmt::format("the remote broker answered {}", mqtt::to_string(ack.reason));
  if (!ack.reason_string.empty()) error += fmt::format(" ({})", ack.reason_string);
  if (ack.reason == ReasonCode::packet_identifier_in_use) {
    slots_[ack.packet_id - 1U].stale = true;
  } else if (ack.reason != ReasonCode::quota_exceeded) {
    return reject(index, std::move(error));
  } else if (const auto key = batch_[index].key) {
    if (!waits_for_quota(index)) over_quota_[*key] = {index, std::move(error)};
    return;
  } else if (batch_[index].id == last_deferred_id_) {
    was_stopped_by_quota_ = true;
  }
  deferred_ = std::min(index, deferred_.value_or(index));
  next_ = batch_.size();
  result_.error = std::move(error);
}

void Sender::reject(std::size_t index, std::string error) {
  const auto& record = batch_[index].record;
  result_.outcomes[index] = Outcome::rejected;
  result_.rejections.push_back({index, std::move(error), record ? describe(record->publish) : "{}"});
}

}  // namespace meshmq::bridge
