#include "ctl/retained_reader.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "mqtt/encoder.hpp"

namespace meshmq::ctl {
namespace {

using mqtt::Version;

class RetainedReaderTest : public testing::TestWithParam<Version> {
 protected:
  template <class Packet>
  Result<void> say(const Packet& packet) {
    std::string bytes;
    encode_packet(packet, GetParam(), bytes);
    return reader.take(bytes, 1000);
  }
  /// The packets that the reader has to send.
  std::vector<mqtt::PacketType> sent() {
    mqtt::Decoder decoder;
    std::vector<mqtt::PacketType> types;
    std::string_view rest = reader.output();
    while (!rest.empty()) {
      const auto result = decoder.decode(rest, {.version = GetParam()});
      if (result.status != mqtt::DecodeStatus::packet) break;
      types.push_back(result.type);
      rest.remove_prefix(result.size);
    }
    EXPECT_TRUE(rest.empty());
    reader.output().clear();
    return types;
  }

  RetainedReader reader{*parse_broker_url("mqtt://ann:secret@h"), "id", GetParam()};
};

using Types = std::vector<mqtt::PacketType>;
using mqtt::PacketType;

TEST_P(RetainedReaderTest, TakesWhatIsRetainedAndNothingElse) {
  EXPECT_EQ(sent(), Types({PacketType::connect}));
  EXPECT_FALSE(reader.connected());
  EXPECT_TRUE(say(mqtt::Connack{}));
  EXPECT_TRUE(reader.connected());
  reader.look({"#"}, mqtt::QoS::exactly_once);
  EXPECT_EQ(sent(), Types({PacketType::subscribe}));
  const mqtt::ReasonCode granted[] = {mqtt::ReasonCode::granted_qos_2};
  EXPECT_TRUE(say(mqtt::Suback{.packet_id = 1, .codes = granted}));
  EXPECT_TRUE(reader.answered());
  EXPECT_TRUE(say(mqtt::Publish{.topic = "live", .payload = "x"}));
  EXPECT_TRUE(say(mqtt::Publish{
      .topic = "a", .payload = "1", .packet_id = 7, .qos = mqtt::QoS::at_least_once, .retain = true}));
  EXPECT_TRUE(say(mqtt::Publish{.topic = "b",
                                .payload = "2",
                                .expiry_s = 60,
                                .packet_id = 8,
                                .qos = mqtt::QoS::exactly_once,
                                .retain = true}));
  EXPECT_TRUE(say(mqtt::Ack{.type = PacketType::pubrel, .packet_id = 8}));
  EXPECT_EQ(sent(), Types({PacketType::puback, PacketType::pubrec, PacketType::pubcomp}));
  ASSERT_EQ(reader.seen().size(), 2U);
  const mqtt::Message& b = *reader.seen().at("b");
  EXPECT_EQ(b.payload(), "2");
  EXPECT_EQ(b.qos(), mqtt::QoS::exactly_once);
  EXPECT_TRUE(b.retain());
  EXPECT_EQ(b.expiry_s(), GetParam() == Version::v5 ? 60U : mqtt::Message::no_expiry);
  reader.ping();
  EXPECT_FALSE(reader.pinged());
  EXPECT_TRUE(say(mqtt::Pingresp{}));
  EXPECT_TRUE(reader.pinged());
  EXPECT_EQ(sent(), Types({PacketType::pingreq}));
  reader.look({"c", "d"}, mqtt::QoS::at_most_once);
  EXPECT_EQ(sent(), Types({PacketType::unsubscribe, PacketType::subscribe}));
  EXPECT_FALSE(reader.answered());
  const mqtt::ReasonCode codes[] = {mqtt::ReasonCode::granted_qos_0, mqtt::ReasonCode::not_authorized};
  EXPECT_TRUE(say(mqtt::Suback{.packet_id = 3, .codes = codes}));
  EXPECT_EQ(reader.refused(), std::vector<std::string>({"d"}));
  EXPECT_TRUE(reader.seen().empty());
}

TEST_P(RetainedReaderTest, ARefusalIsSaid) {
  const auto refused = say(mqtt::Connack{.reason = mqtt::ReasonCode::bad_user_name_or_password});
  ASSERT_FALSE(refused);
  EXPECT_NE(refused.error().message.find("refused"), std::string::npos) << refused.error().message;
  EXPECT_FALSE(reader.is_older());
  EXPECT_FALSE(say(mqtt::Connack{.reason = mqtt::ReasonCode::unsupported_protocol_version}));
  EXPECT_TRUE(reader.is_older());
  EXPECT_FALSE(reader.take({"\0\0", 2}, 0));
  RetainedReader other(*parse_broker_url("mqtt://h"), "id", GetParam());
  EXPECT_FALSE(other.take({"\x20\x02\x00\x01", 4}, 0));
  EXPECT_TRUE(other.is_older());
}

INSTANTIATE_TEST_SUITE_P(Versions, RetainedReaderTest, testing::Values(Version::v3_1_1, Version::v5));

}  // namespace
}  // namespace meshmq::ctl
