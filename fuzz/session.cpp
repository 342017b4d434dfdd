// The broker's state machine: a few clients that send anything in any order, on a bad network, while time
// passes.

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/observe/observation.hpp"
#include "broker/testing/broker_harness.hpp"
#include "fuzz.hpp"
#include "mqtt/decoder.hpp"
#include "mqtt/utf8.hpp"
#include "republishing_rule.hpp"

namespace meshmq::fuzz {
namespace {

using broker::testing::Harness;
using broker::testing::TestClient;
using mqtt::PacketType;
using mqtt::Version;

constexpr std::array<std::string_view, 4> client_ids = {"a", "b", "c", ""};
constexpr std::array<std::string_view, 4> user_names = {"a", "t", "+", ""};
constexpr std::array<std::string_view, 9> topics = {"t", "t/1",          "t/2",        "$x/1",   "/",
                                                    "",  "$delayed/5/t", "$delayed/x", "old/t/1"};
constexpr std::array<std::string_view, 12> filters = {"t",  "t/#",          "t/+",      "#",    "+/1", "$x/#",
                                                      "/+", "$share/g/t/#", "$queue/t", "bad#", "",    "t/1"};
constexpr std::size_t connections_max = 5;

constexpr std::array<std::string_view, 6> mountpoints = {"", "t/", "%c/", "%u", "%c/%u/%c/", "$x/%u/"};
constexpr std::array<std::string_view, 5> rewrite_rules = {
    "# ^(.+)$ $1/$1", "# ^(.+)$ %c/$1", "# ^(.+)$ $delayed/1/$1", "t/# ^t/(.*)$ $1", "# ^(.+)$ %u"};
constexpr std::array<std::string_view, 4> automatic_filters = {"%c", "%c/%u/#", "$share/%u/%c",
                                                               "$queue/%c%c"};
constexpr std::array<std::string_view, 4> rule_targets = {"${clientid}", "${topic}/1", "${clientid}/${topic}",
                                                          "$delayed/${topic}"};

class Play {
 public:
  explicit Play(Input input) : input_(input), harness_(settings()) {
    if (!at_limits_ || !input_.flag()) return;
    rule_.emplace(harness_.config, pick(rule_targets));
    harness_.broker.observation().set_rules(&*rule_, RepublishingRule::events);
  }

  void run() {
    for (int step = 0; step < 400 && !input_.at_end(); ++step) {
      act();
      harness_.run();
      check();
    }
    end();
  }

 private:
  static topic::RewritesPtr rewrites() {
    std::vector<topic::RewriteRule> rules;
    for (const std::string_view text : {"old/# ^old/(.+)$ $1", "+/2 ^(.*)/2$ $delayed/1/$1", "# ^/$ %u/%c"})
      rules.push_back(std::move(*topic::RewriteRule::parse(text)));
    return std::make_shared<const topic::Rewrites>(std::move(rules));
  }

  broker::Config settings() {
    // Other inputs, such as the stored findings, have short names and fixed topic settings.
    std::uint8_t head = input_.byte();
    at_limits_ = head >= 0xF0;
    if (at_limits_) head = input_.byte();
    broker::Config config;
    config.tick_interval = std::chrono::seconds(2);
    config.inflight_max = (head & 1) != 0 ? 2 : 32;
    config.queue_messages_max = (head & 2) != 0 ? 3 : 1000;
    config.awaiting_rel_max = (head & 4) != 0 ? 2 : 100;
    config.topic_alias_max = (head & 8) != 0 ? 2 : 65535;
    config.output_bytes_max = (head & 16) != 0 ? 300 : 1024 * 1024;
    config.subscriptions_max = (head & 32) != 0 ? 3 : 0;
    config.qos_max = (head & 64) != 0 ? mqtt::QoS::at_least_once : mqtt::QoS::exactly_once;
    config.packet_bytes_max = (head & 128) != 0 ? 200 : 1024 * 1024;
    const std::uint8_t habits = input_.byte();
    config.strict = (habits & 1) == 0;
    config.ignore_loop_deliver = (habits & 2) != 0;
    config.upgrade_qos = (habits & 4) != 0;
    config.use_username_as_clientid = (habits & 8) != 0;
    config.check_payload_format = (habits & 16) != 0;
    config.topic_alias_max_out = (habits & 32) != 0 ? 1 : 32;
    if ((habits & 64) != 0) config.queue_priorities.set("t", 3);
    broker::Config other = config;
    other.mountpoint = (habits & 128) != 0 ? "t/" : "%c/%u/";
    config.more_zones.push_back(other);
    if ((habits & 1) != 0) {
      config.rewrite_publish = config.rewrite_subscribe = rewrites();
      config.auto_subscriptions = {{.filter = "t/%c"}, {.filter = "$share/g/%u", .no_local = true}};
    }
    if (at_limits_) draw_topic_settings(config);
    return config;
  }

  void draw_topic_settings(broker::Config& config) {
    constexpr std::size_t mountpoint_bytes_max = 1024;
    for (broker::Config* zone : {&config, &config.more_zones.front()}) {
      zone->mountpoint = pick(mountpoints);
      if (input_.below(4) == 3) zone->mountpoint.resize(mountpoint_bytes_max, 'm');
      zone->mountpoint_allow_slash = input_.flag();
      if (input_.flag()) zone->topic_levels_max = 0;
      zone->response_information = ShortString::of(std::string(stretched("r")), {}).value_or(ShortString());
    }
    config.delayed = input_.flag();
    config.presence = input_.flag();
    for (topic::RewritesPtr* drawn : {&config.rewrite_publish, &config.rewrite_subscribe}) {
      if (!input_.flag()) continue;
      std::vector<topic::RewriteRule> rules;
      rules.push_back(topic::RewriteRule::parse(pick(rewrite_rules)).value());
      *drawn = std::make_shared<const topic::Rewrites>(std::move(rules));
    }
    if (input_.flag()) config.auto_subscriptions.push_back({.filter = std::string(pick(automatic_filters))});
  }

  /// Now and then padded to just below a limit: that of a string, half of it, or that of a mounted name.
  std::string_view stretched(std::string_view text) {
    const std::uint8_t how = at_limits_ ? input_.byte() : std::uint8_t{0};
    if (how < 0xC0) return text;
    constexpr std::size_t most = mqtt::string_bytes_max;
    constexpr std::array limits = {most, most - 8, most / 2 + 2, most - 1022};
    std::string padded(text);
    padded.resize(limits[how & 3] - (how >> 2 & 7U), (how & 32) != 0 ? '/' : 'x');
    return *long_texts_.insert(std::move(padded)).first;
  }

  void act() {
    const std::uint8_t what = input_.byte();
    const std::size_t who = what >> 5 & 7;
    switch (what & 31) {
      case 0:
        return harness_.advance(Duration(input_.byte() * 100));
      case 1:
        return pass_time(std::chrono::seconds(input_.byte() * 4));
      case 2:
        if (TestClient* c = client(who)) c->vanishes();
        return;
      case 3:
        harness_.router.unsettled = !harness_.router.unsettled;
        return;
      case 4:
        return harness_.settle_all();
      case 5:
        if (who > 3) return toggle_hold_sessions();
        harness_.router.hold_subscribes = !harness_.router.hold_subscribes;
        return;
      case 6:
        harness_.router.congested = !harness_.router.congested;
        return;
      case 7:
        return harness_.broker.publishing().resume_publishers();
      case 8:
        if (TestClient* c = client(who)) harness_.slow.insert(c->conn().value);
        return;
      case 9:
        if (TestClient* c = client(who)) harness_.drained(*c);
        return;
      case 10:
        (void)harness_.broker.clients().kick(pick(client_ids), harness_.now);
        return;
      case 11:
        harness_.delivers({.topic = pick(topics).empty() ? "t" : "t/1",
                           .payload = input_.text(),
                           .properties = {},
                           .publisher = pick(client_ids),
                           .qos = qos(),
                           .retain = input_.flag()});
        return;
      case 12:
        return from_other_nodes();
      case 13:
        return move_session();
      case 14:
      case 15:
        return send(who, input_.text());
      case 16:
      case 17:
      case 18:
        return connect(who);
      default:
        return send(who, encoded(packet(what & 31), connection(who).version()));
    }
  }

  /// Two bytes of input can ask for 500 ticks, so beyond `ticked_time_` the clock jumps between a few.
  void pass_time(Duration length) {
    const Duration ticked = std::min(length, std::max(ticked_time_, 2 * harness_.config.tick_interval));
    ticked_time_ -= ticked;
    harness_.now.mono += length - ticked;
    harness_.now.wall += (length - ticked).count();
    harness_.advance(ticked);
  }

  void toggle_hold_sessions() {
    harness_.router.hold_sessions = !harness_.router.hold_sessions;
    for (const broker::SessionToken token : std::exchange(harness_.router.held, {}))
      harness_.broker.connecting().session_known(token);
  }

  void from_other_nodes() {
    const std::uint8_t how = input_.byte();
    if ((how & 1) == 0) return (void)harness_.broker.transfer().import(input_.text(), harness_.now);
    constexpr std::array kinds = {broker::Relayed::in_order, broker::Relayed::own, broker::Relayed::straggler,
                                  broker::Relayed::in_order};
    const broker::Relayed kind = kinds[how >> 1 & 3];
    if ((how & 8) != 0)
      harness_.broker.transfer().relayed(pick(client_ids), input_.text(), kind, harness_.now);
    for (const auto& [client_id, message] : std::exchange(harness_.router.relayed, {}))
      harness_.broker.transfer().relayed(client_id, message, kind, harness_.now);
  }

  /// Out of the broker and back into it, at once or never; its stub may stay.
  void move_session() {
    const std::string_view id = pick(client_ids);
    const auto image = harness_.broker.transfer().export_snapshot(id, harness_.now);
    if (!image) return;
    const std::uint8_t how = input_.byte();
    if ((how & 1) != 0) {
      harness_.broker.transfer().take_back(id, false, harness_.now);
    } else {
      if ((how & 16) == 0) harness_.broker.transfer().end_leaving(id);
      if ((how & 2) != 0) (void)harness_.broker.transfer().import(*image, harness_.now);
    }
    if ((how & 4) != 0) harness_.broker.transfer().caught_up(id, harness_.now);
    if ((how & 8) != 0) harness_.broker.transfer().arrival_over(id, harness_.now);
  }

  void connect(std::size_t who) {
    constexpr std::array versions = {Version::v5, Version::v3_1_1, Version::v5, Version::v3_1};
    const std::uint8_t how = input_.byte();
    only_v5_ = only_v5_ && versions[how & 3] == Version::v5;
    mqtt::Connect packet{.version = versions[how & 3],
                         .clean_start = (how & 4) != 0,
                         .keep_alive_s = static_cast<std::uint16_t>((how & 8) != 0 ? 10 : 0),
                         .client_id = stretched(pick(client_ids))};
    packet.request_response_information = at_limits_ && packet.version == Version::v5;
    if ((how & 16) != 0) {
      packet.will = mqtt::Will{.topic = at_limits_ ? stretched(pick(topics)) : "t/will",
                               .payload = "w",
                               .delay_s = input_.byte(),
                               .qos = qos(),
                               .retain = input_.flag()};
    }
    if (packet.version == Version::v5) {
      packet.session_expiry_s = (how & 32) != 0 ? 30 : (how & 64) != 0 ? 0xFFFFFFFF : 0;
      packet.receive_maximum = static_cast<std::uint16_t>(1 + input_.byte());
      packet.packet_bytes_max = (how & 128) != 0 ? 20 : 0;
      packet.topic_alias_max = input_.byte();
    }
    const std::size_t at = who % connections_max;
    if (clients_[at] != nullptr && !clients_[at]->closed()) clients_[at]->vanishes();
    if (packet.version == Version::v5 && input_.flag()) {
      packet.username = stretched(pick(user_names));
      clients_[at] = &harness_.open(broker::Peer{.name = "10.0.0.1:1", .zone = 1});
    } else {
      clients_[at] = &harness_.open(packet.version);
    }
    opened_.push_back(clients_[at]);
    send(who, encoded(packet, packet.version));
  }

  mqtt::Packet packet(int kind) {
    switch (kind) {
      case 19:
      case 20:
      case 21:
        return publish();
      case 22:
      case 23: {
        subscriptions_.clear();
        for (std::size_t n = 1 + input_.below(3); n > 0; --n) {
          const std::uint8_t options = input_.byte();
          subscriptions_.push_back(
              {.filter = stretched(pick(filters)),
               .qos = static_cast<mqtt::QoS>(options % 3),
               .no_local = (options & 4) != 0,
               .retain_as_published = (options & 8) != 0,
               .retain_handling = static_cast<mqtt::RetainHandling>((options >> 4) % 3)});
        }
        return mqtt::Subscribe{
            .packet_id = id(), .subscription_id = input_.byte(), .subscriptions = subscriptions_};
      }
      case 24: {
        unsubscribed_ = {stretched(pick(filters)), stretched(pick(filters))};
        return mqtt::Unsubscribe{.packet_id = id(), .filters = unsubscribed_};
      }
      case 25:
        return mqtt::Pingreq{};
      case 26: {
        mqtt::Disconnect packet{.reason = input_.flag() ? mqtt::ReasonCode::disconnect_with_will
                                                        : mqtt::ReasonCode::normal_disconnection};
        if (input_.flag()) packet.session_expiry_s = input_.byte();
        return packet;
      }
      case 27:
        return mqtt::Ack{.type = PacketType::puback, .packet_id = id(), .reason = reason()};
      case 28:
        return mqtt::Ack{.type = PacketType::pubrec, .packet_id = id(), .reason = reason()};
      case 29:
        return mqtt::Ack{.type = PacketType::pubrel, .packet_id = id()};
      default:
        return mqtt::Ack{.type = PacketType::pubcomp, .packet_id = id()};
    }
  }

  mqtt::Publish publish() {
    const std::uint8_t how = input_.byte();
    mqtt::Publish packet{.topic = stretched(pick(topics)), .payload = "payload"};
    packet.qos = static_cast<mqtt::QoS>((how & 3) % 3);
    packet.packet_id = packet.qos == mqtt::QoS::at_most_once ? mqtt::PacketId{0} : id();
    packet.dup = (how & 4) != 0;
    packet.retain = (how & 8) != 0;
    if ((how & 16) != 0) packet.expiry_s = input_.byte();
    if ((how & 32) != 0) packet.topic_alias = input_.byte();
    if ((how & 64) != 0) packet.payload = {};
    return packet;
  }

  std::string encoded(const mqtt::Packet& packet, Version version) {
    std::string bytes;
    if (std::holds_alternative<mqtt::Disconnect>(packet) || !std::holds_alternative<mqtt::Auth>(packet)) {
      mqtt::encode_packet(packet, version, bytes);
    }
    return bytes;
  }

  void send(std::size_t who, std::string_view bytes) {
    TestClient& c = connection(who);
    if (c.closed()) return;
    adopt_version(c, bytes);
    // In pieces now and then.
    const std::size_t cut = (bytes.size() & 3) == 3 ? bytes.size() / 2 : 0;
    const ExactCopy first(bytes.substr(0, cut));
    const ExactCopy second(bytes.substr(cut));
    c.sends_bytes(first.bytes()).sends_bytes(second.bytes());
    if ((bytes.size() & 1) != 0) c.ignores();
  }

  /// Arbitrary bytes may form a CONNECT of any version, in which the broker then answers.
  void adopt_version(TestClient& c, std::string_view bytes) {
    const auto first = first_bytes_.find(&c);
    if (first == first_bytes_.end()) return;
    mqtt::Decoder decoder;
    const mqtt::DecodeResult result =
        decoder.decode(first->second += bytes, {.strict = harness_.config.strict});
    if (result.status == mqtt::DecodeStatus::need_more) return;
    if (result.type == PacketType::connect) {
      const bool valid = result.status == mqtt::DecodeStatus::packet;
      c.speaks(valid ? std::get<mqtt::Connect>(decoder.packet()).version : result.answer_version);
      only_v5_ = only_v5_ && c.version() == Version::v5;
    }
    first_bytes_.erase(first);
  }

  TestClient* client(std::size_t who) {
    TestClient* c = clients_[who % connections_max];
    return c == nullptr || c->closed() ? nullptr : c;
  }
  TestClient& connection(std::size_t who) {
    TestClient*& c = clients_[who % connections_max];
    if (c == nullptr || c->closed()) {
      c = &harness_.open();
      opened_.push_back(c);
      first_bytes_[c] = {};
    }
    return *c;
  }

  template <std::size_t N>
  std::string_view pick(const std::array<std::string_view, N>& from) {
    return from[input_.below(N)];
  }
  mqtt::QoS qos() { return static_cast<mqtt::QoS>(input_.below(3)); }
  mqtt::PacketId id() { return static_cast<mqtt::PacketId>(1 + input_.below(6)); }
  mqtt::ReasonCode reason() {
    return input_.below(8) == 0 ? mqtt::ReasonCode::unspecified_error : mqtt::ReasonCode::success;
  }

  void check() {
    std::size_t open = 0;
    for (const TestClient* c : opened_) open += c->closed() ? 0 : 1;
    FUZZ_CHECK(harness_.broker.clients().stats().connections <= open);
    for (const broker::ClientInfo& info : harness_.broker.clients().list()) {
      FUZZ_CHECK(info.inflight <= harness_.config.inflight_max);
      // Older clients are told no limit.
      FUZZ_CHECK(!only_v5_ || info.awaiting_rel <= harness_.config.awaiting_rel_max);
    }
  }

  /// Nothing is left of anybody.
  void end() {
    harness_.router.unsettled = false;
    harness_.router.congested = false;
    harness_.router.hold_subscribes = false;
    harness_.settle_all();
    harness_.broker.publishing().resume_publishers();
    harness_.run();
    for (const std::string_view id : client_ids) harness_.broker.transfer().end_leaving(id);
    for (TestClient* c : opened_) {
      if (!c->closed()) c->vanishes();
      c->ignores();
    }
    FUZZ_CHECK(harness_.broker.clients().stats().connections == 0);
    for (const broker::ClientInfo& info : harness_.broker.clients().list()) {
      FUZZ_CHECK(harness_.broker.clients().kick(info.client_id, harness_.now));
    }
    harness_.run();
    FUZZ_CHECK(harness_.broker.clients().stats().sessions == 0);
    FUZZ_CHECK(harness_.broker.clients().stats().subscriptions == 0);
    FUZZ_CHECK(harness_.router.route_count() == 0);
  }

  Input input_;
  bool at_limits_ = false;
  std::set<std::string> long_texts_;
  std::optional<RepublishingRule> rule_;
  Harness harness_;
  Duration ticked_time_ = std::chrono::minutes(2);
  bool only_v5_ = true;
  std::array<TestClient*, connections_max> clients_{};
  std::vector<TestClient*> opened_;
  std::map<const TestClient*, std::string> first_bytes_;  ///< of connections that connect() did not open
  std::vector<mqtt::Subscription> subscriptions_;
  std::vector<std::string_view> unsubscribed_;
};

}  // namespace
}  // namespace meshmq::fuzz

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  (void)argc, (void)argv;
  int one = 1;
  char name[] = "fuzz";
  char* names[] = {name, nullptr};
  ::testing::InitGoogleTest(&one, names);
  // The abort that follows makes libFuzzer save the input.
  GTEST_FLAG_SET(throw_on_failure, true);
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  meshmq::fuzz::Play(meshmq::fuzz::Input(data, size)).run();
  return 0;
}
