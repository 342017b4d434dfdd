#include "rule/actions/bridge_record.hpp"

#include <string>

#include "base/bytes.hpp"
#include "topic/filter.hpp"

namespace meshmq::rule {

namespace {

constexpr std::uint8_t bridge_qos_bits = 0x03;
constexpr std::uint8_t bridge_retain_bit = 0x04;

}  // namespace

BridgeRecord BridgeRecord::of(const mqtt::Message& message) {
  const bool expires = message.expiry_s() != mqtt::Message::no_expiry;
  return {.publish = {.topic = message.topic(),
                      .payload = message.payload(),
                      .properties = message.properties(),
                      .qos = message.qos(),
                      .retain = message.retain()},
          .expires_at = expires ? message.created_at() + WallMillis{message.expiry_s()} * 1000 : 0};
}

void BridgeRecord::write(RecordWriter& out) const {
  std::string options;
  ByteWriter writer(options);
  writer.u8(static_cast<std::uint8_t>(publish.qos) | (publish.retain ? bridge_retain_bit : 0));
  if (expires_at != 0) writer.u64(static_cast<std::uint64_t>(expires_at));
  out.add(options);
  out.add(publish.topic);
  out.add(publish.properties);
  out.add(publish.payload);
}

std::optional<BridgeRecord> BridgeRecord::read(const Record& record) {
  const auto& fields = record.fields;
  if (fields.size() < 4) return std::nullopt;
  ByteReader options(fields[0].value_or(""));
  const std::uint8_t flags = options.u8();
  const BridgeRecord result{.publish = {.topic = fields[1].value_or(""),
                                        .payload = fields[3].value_or(""),
                                        .properties = fields[2].value_or(""),
                                        .qos = static_cast<mqtt::QoS>(flags & bridge_qos_bits),
                                        .retain = (flags & bridge_retain_bit) != 0},
                            .expires_at = options.at_end() ? 0 : options.time()};
  const bool valid = options.ok() && flags <= (bridge_qos_bits | bridge_retain_bit) &&
                     result.publish.qos <= mqtt::QoS::exactly_once &&
                     topic::is_valid_name(result.publish.topic);
  return valid ? std::optional(result) : std::nullopt;
}

}  // namespace meshmq::rule
