#include "bridge/client.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "bridge/failover.hpp"
#include "mqtt/encoder.hpp"

namespace meshmq::bridge {
namespace {

using namespace std::chrono_literals;
using mqtt::PacketType;
using mqtt::QoS;
using mqtt::ReasonCode;
using rule::Outcome;
using Lines = std::vector<std::string>;
using Outcomes = std::vector<Outcome>;

Outgoing outgoing(std::uint64_t id, std::string_view topic, QoS qos = QoS::at_least_once,
                  bool retain = false) {
  return {id, 1,
          rule::BridgeRecord{.publish = {.topic = topic, .payload = "x", .qos = qos, .retain = retain}}};
}

std::string summary(const mqtt::Packet& packet, PacketType type) {
  std::string text(mqtt::to_string(type));
  if (const auto* p = std::get_if<mqtt::Publish>(&packet)) {
    text = fmt::format("{} q{} #{}{}{}", p->topic, static_cast<int>(p->qos), p->packet_id,
                       p->dup ? " dup" : "", p->retain ? " retain" : "");
    if (p->expiry_s != mqtt::no_message_expiry) text += fmt::format(" {}s", p->expiry_s);
  }
  if (const auto* ack = std::get_if<mqtt::Ack>(&packet)) text += fmt::format(" #{}", ack->packet_id);
  if (const auto* connect = std::get_if<mqtt::Connect>(&packet); connect != nullptr && connect->bridge)
    text += " bridge";
  return text;
}

/// The test plays the remote broker.
class BridgeClient : public ::testing::Test {
 protected:
  Client& client() { return client_ ? *client_ : client_.emplace(settings, "test", Logger()); }

  /// What the client has sent since the last call.
  Lines sent() {
    events = client().advance(now);
    Lines lines;
    mqtt::Decoder decoder;
    const std::string output = std::exchange(client().output(), {});
    for (std::string_view rest = output; !rest.empty();) {
      const auto result = decoder.decode(rest, {.version = settings.version});
      if (result.status != mqtt::DecodeStatus::packet) return {"malformed"};
      lines.push_back(summary(decoder.packet(), result.type));
      rest.remove_prefix(result.size);
    }
    return lines;
  }
  /// Byte by byte, as a slow link may deliver it.
  Lines answer(const mqtt::Packet& packet) {
    std::string bytes;
    mqtt::encode_packet(packet, settings.version, bytes);
    for (const char& byte : bytes) client().received({&byte, 1}, now);
    return sent();
  }
  Lines ack(PacketType type, mqtt::PacketId id, ReasonCode reason = ReasonCode::success) {
    return answer(mqtt::Ack{.type = type, .packet_id = id, .reason = reason});
  }
  Lines connect(const mqtt::Connack& connack = {}) {
    client().opened(now);
    sent();
    return answer(connack);
  }
  Lines write(std::vector<Outgoing> batch) {
    client().write(std::move(batch));
    return sent();
  }
  Lines wait(Duration time) {
    now = {now.mono + time, now.wall + time.count()};
    return sent();
  }
  Outcomes lose_connection() {
    client().closed("closed", true);
    sent();
    return outcomes();
  }
  Outcomes outcomes() const { return events.written ? events.written->outcomes : Outcomes(); }

  rule::BridgeSettings settings{.client_id = "b", .local_client_id = "local.b"};
  Now now{TimePoint(1h), 1'000'000};
  Client::Events events;

 private:
  std::optional<Client> client_;
};

TEST_F(BridgeClient, FallsBackToQos1IfQos2IsNeverAcknowledged) {
  for (int attempt = 0; attempt < 2; ++attempt) {
    connect();
    EXPECT_EQ(write({outgoing(1, "a", QoS::exactly_once)}), Lines{"a q2 #1"});
    wait(40s);
  }
  connect();
  EXPECT_EQ(write({outgoing(1, "a", QoS::exactly_once)}), Lines{"a q1 #1"});
  EXPECT_NE(client().problem(), "");
}

TEST_F(BridgeClient, AcceptsAPubackForQos2FromABrokerWithoutIt) {
  connect();
  write({outgoing(1, "a", QoS::exactly_once)});
  ack(PacketType::puback, 1);
  EXPECT_EQ(outcomes(), Outcomes{Outcome::written});
  EXPECT_EQ(write({outgoing(2, "a", QoS::exactly_once)}), Lines{"a q1 #1"});
}

TEST_F(BridgeClient, ObeysTheLimitsOfConnack) {
  settings.version = mqtt::Version::v5;
  connect({.receive_maximum = 2,
           .qos_max = QoS::at_least_once,
           .retain_available = false,
           .packet_bytes_max = 20});
  EXPECT_EQ(write({outgoing(1, "a", QoS::exactly_once, true), outgoing(2, "a/topic/that/is/too/long"),
                   outgoing(3, "c"), outgoing(4, "d")}),
            (Lines{"a q1 #1", "c q1 #2"}));
  EXPECT_EQ(ack(PacketType::puback, 1), Lines{"d q1 #1"});
  ack(PacketType::puback, 2, ReasonCode::not_authorized);
  ack(PacketType::puback, 1);
  EXPECT_EQ(outcomes(), (Outcomes{Outcome::written, Outcome::rejected, Outcome::rejected, Outcome::written}));
}

TEST_F(BridgeClient, RetriesWhatAFullBrokerRefuses) {
  settings.version = mqtt::Version::v5;
  connect();
  write({outgoing(1, "a"), outgoing(2, "b"), outgoing(3, "c")});
  ack(PacketType::puback, 1);
  ack(PacketType::puback, 2, ReasonCode::quota_exceeded);
  ack(PacketType::puback, 3);
  EXPECT_EQ(outcomes(), (Outcomes{Outcome::written, Outcome::retry, Outcome::retry}));
}

TEST_F(BridgeClient, CountsDownTheExpiry) {
  settings.version = mqtt::Version::v5;
  connect();
  std::vector batch{outgoing(1, "expired"), outgoing(2, "live")};
  batch[0].record->expires_at = now.wall;
  batch[1].record->expires_at = now.wall + 6500;
  EXPECT_EQ(write(batch), Lines{"live q1 #1 7s"});
}

TEST_F(BridgeClient, ResumesQos2AfterAReconnect) {
  connect();
  const std::vector batch{outgoing(1, "a", QoS::exactly_once), outgoing(2, "b", QoS::exactly_once)};
  write(batch);
  EXPECT_EQ(ack(PacketType::pubrec, 1), Lines{"PUBREL #1"});
  client().closed("timeout", false);
  sent();
  EXPECT_EQ(outcomes(), (Outcomes{Outcome::retry, Outcome::retry}));
  connect({.session_present = true});
  EXPECT_EQ(write(batch), (Lines{"PUBREL #1", "b q2 #2 dup"}));
}

TEST_F(BridgeClient, ReleasesPacketIdsThatAnotherNodeMayHaveLeft) {
  connect({.session_present = true});
  EXPECT_EQ(write({outgoing(1, "a", QoS::exactly_once)}), (Lines{"PUBREL #1", "a q2 #1"}));
  ack(PacketType::pubcomp, 1);
  EXPECT_FALSE(events.written);
  ack(PacketType::pubrec, 1);
  ack(PacketType::pubcomp, 1);
  EXPECT_EQ(outcomes(), Outcomes{Outcome::written});
  EXPECT_EQ(write({outgoing(2, "b", QoS::exactly_once)}), Lines{"b q2 #1"});
}

TEST_F(BridgeClient, RejectsOnlyTheMessageThatKeepsEndingTheConnection) {
  connect();
  const std::vector batch{outgoing(1, "fatal"), outgoing(2, "good")};
  write(batch);
  Outcomes last = lose_connection();
  for (int strike = 0; strike < 3; ++strike) {
    EXPECT_EQ(last, (Outcomes{Outcome::retry, Outcome::retry}));
    connect();
    EXPECT_EQ(write(batch), Lines{"PINGREQ"});
    EXPECT_EQ(answer(mqtt::Pingresp{}), Lines{"fatal q1 #1"});
    last = lose_connection();
  }
  EXPECT_EQ(last, (Outcomes{Outcome::rejected, Outcome::retry}));
}

TEST_F(BridgeClient, BlamesNoMessageForConnectionsThatEndAnyway) {
  connect();
  for (int attempt = 0; attempt < 20; ++attempt) {
    write({outgoing(1, "a")});
    EXPECT_EQ(lose_connection(), Outcomes{Outcome::retry});
    connect();
  }
}

TEST_F(BridgeClient, NoticesAHangingPeer) {
  connect();
  EXPECT_EQ(client().deadline(), now.mono + 60s);
  EXPECT_EQ(wait(60s), Lines{"PINGREQ"});
  wait(59s);
  EXPECT_FALSE(events.failure);
  wait(1s);
  EXPECT_TRUE(events.failure);

  connect();
  write({outgoing(1, "a")});
  wait(20s);
  EXPECT_TRUE(events.failure);
  EXPECT_EQ(outcomes(), Outcomes{Outcome::retry});
}

TEST_F(BridgeClient, DropsTheBridgeBitWhenItIsRefused) {
  settings.bridge_mode = true;
  client().opened(now);
  EXPECT_EQ(sent(), Lines{"CONNECT bridge"});
  answer(mqtt::Connack{.reason = ReasonCode::unsupported_protocol_version});
  EXPECT_TRUE(events.try_again);
  client().opened(now);
  EXPECT_EQ(sent(), Lines{"CONNECT"});
  answer(mqtt::Connack{.reason = ReasonCode::unsupported_protocol_version});
  EXPECT_FALSE(events.try_again);
}

TEST_F(BridgeClient, AcknowledgesInOrderWhatIsCommitted) {
  settings.subscriptions = {{.filter = "far/#", .subscribe_as = "far/#", .strip = "far/", .add = "near/"}};
  EXPECT_EQ(connect(), Lines{"SUBSCRIBE"});
  answer(mqtt::Publish{.topic = "far/a", .packet_id = 7, .qos = QoS::at_least_once});
  const Offer first = events.offers.at(0);
  EXPECT_EQ(first.message->topic(), "near/a");
  answer(mqtt::Publish{.topic = "far/b", .packet_id = 8, .qos = QoS::at_least_once});
  client().committed(first.number, false, now);
  client().committed(events.offers.at(0).number, true, now);
  EXPECT_EQ(answer(mqtt::Publish{.topic = "far/c", .packet_id = 9, .qos = QoS::at_least_once}), Lines());
  EXPECT_TRUE(events.offers.empty());
  wait(1s);
  ASSERT_EQ(events.offers.size(), 1U);
  EXPECT_EQ(events.offers[0].message->topic(), "near/a");
  client().committed(first.number, true, now);
  EXPECT_EQ(sent(), (Lines{"PUBACK #7", "PUBACK #8"}));
  EXPECT_EQ(events.offers.at(0).message->topic(), "near/c");
}

TEST_F(BridgeClient, ReceivesQos2OnceAcrossAReconnect) {
  settings.subscriptions = {{.filter = "#", .subscribe_as = "#"}};
  connect();
  const mqtt::Publish publish{.topic = "a", .packet_id = 7, .qos = QoS::exactly_once};
  answer(publish);
  const std::uint64_t offer = events.offers.at(0).number;
  lose_connection();
  connect({.session_present = true});
  EXPECT_EQ(answer(publish), Lines());
  EXPECT_TRUE(events.offers.empty());
  client().committed(offer, true, now);
  EXPECT_EQ(sent(), Lines{"PUBREC #7"});
  EXPECT_EQ(ack(PacketType::pubrel, 7), Lines{"PUBCOMP #7"});
  answer(publish);
  EXPECT_EQ(events.offers.size(), 1U);
}

TEST_F(BridgeClient, SendsRetainedMessagesThatTheBacklogDoesNotHave) {
  settings.send_retained = true;
  settings.forwards = {{.filter = "#", .qos = QoS::at_least_once}};
  connect();
  const auto retained = [](std::string_view topic, std::string_view publisher) {
    return mqtt::Message::make({.topic = topic, .payload = "x", .publisher = publisher, .retain = true});
  };
  EXPECT_EQ(write({outgoing(1, "queued", QoS::at_most_once, true)}), Lines());
  client().add_retained(
      std::vector{retained("queued", "c"), retained("old", "c"), retained("theirs", "local.b")}, now);
  EXPECT_EQ(sent(), Lines{"queued q0 #0 retain"});
  EXPECT_EQ(wait(1s), Lines{"old q0 #0 retain"});
}

TEST(BridgeFailover, TriesEveryAddressBeforeItPauses) {
  const rule::BridgeSettings settings{.addresses = {{"a", 1}, {"b", 1}}, .reconnect_max = 4s};
  Failover failover(settings, 1);
  EXPECT_EQ(failover.failed(), 0s);
  EXPECT_EQ(failover.address().host, "b");
  EXPECT_EQ(failover.check_primary_after(), 5s);
  EXPECT_EQ(failover.failed(), 1s);
  EXPECT_FALSE(failover.check_primary_after());
  Duration pause{};
  for (int attempt = 0; attempt < 20; ++attempt) pause = failover.failed();
  EXPECT_TRUE(pause >= 2s && pause <= 4s);
  failover.connected();
  EXPECT_EQ(failover.failed(), 1s);
}

/// The expectations are what mosquitto 2.0.11 does with the same `topic` lines.
TEST(BridgeTopics, OverlappingFiltersGiveOneCopy) {
  const std::vector<rule::BridgeTopic> topics{{.filter = "a/#", .qos = QoS::exactly_once},
                                              {.filter = "a/x"},
                                              {.filter = "b/#"},
                                              {.filter = "b/x", .qos = QoS::at_least_once, .add = "one/"},
                                              {.filter = "b/+", .qos = QoS::exactly_once, .add = "two/"},
                                              {.filter = "c/+/z", .qos = QoS::at_least_once},
                                              {.filter = "c/y/#", .qos = QoS::exactly_once},
                                              {.filter = "d", .qos = QoS::exactly_once},
                                              {.filter = "d", .qos = QoS::at_least_once},
                                              {.filter = "g/#", .strip = "g/", .add = "h/"}};
  Lines routes;
  for (const char* topic : {"a/x", "a/y", "b/x", "b/y", "b/y/y", "c/y/z", "d", "g", "g/1", "other"}) {
    if (const auto route = rule::find_route(topics, topic, "node"))
      routes.push_back(fmt::format("{} q{}", route->topic, static_cast<int>(route->qos_max)));
  }
  EXPECT_EQ(routes, (Lines{"a/x q0", "a/y q2", "one/b/x q1", "two/b/y q2", "b/y/y q0", "c/y/z q2", "d q1",
                           "h/g q0", "h/1 q0"}));
}

}  // namespace
}  // namespace meshmq::bridge
