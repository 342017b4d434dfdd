#include "rule/actions/bridge_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "topic/filter.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::rule {

namespace {

constexpr std::size_t bridge_topics_max = 10'000;
constexpr std::size_t mqtt_string_bytes_max = 65'535;

/// Reads members, and keeps the first error.
class BridgeConfigReader {
 public:
  explicit BridgeConfigReader(const Value& config) : config_(config) {}

  Result<BridgeSettings> read(const BridgePlace& place) {
    settings_.node = place.node;
    read_addresses();
    read_identity(place);
    read_limits();
    read_notifications();
    read_psk();
    settings_.forwards = topics("forwards", true);
    settings_.subscriptions = topics("subscriptions", false);
    settings_.outgoing_retain = config_["outgoing_retain"].boolean(true);
    settings_.send_retained = config_["send_retained"].boolean();
    settings_.attempt_unsubscribe = config_["attempt_unsubscribe"].boolean();
    if (!error_.empty()) return fail(Errc::invalid_argument, error_);
    return std::move(settings_);
  }

 private:
  void refuse(std::string_view name, std::string_view why) {
    if (error_.empty()) error_ = fmt::format("{}: {}", name, why);
  }

  std::int64_t number(std::string_view name, std::int64_t min, std::int64_t max, std::string_view unit = {}) {
    const std::int64_t value = config_[name].integer(-1);
    if (value < min || value > max) refuse(name, fmt::format("expected {} to {}{}", min, max, unit));
    return std::clamp(value, min, max);
  }

  Duration duration(std::string_view name) { return Duration(number(name, 10, 86'400'000, " ms")); }

  std::string mqtt_string(std::string_view name, std::string text) {
    if (text.size() > mqtt_string_bytes_max || !topic::is_valid_utf8(text))
      refuse(name, "expected at most 65535 bytes of UTF-8");
    return text;
  }

  std::string text(std::string_view name) { return mqtt_string(name, std::string(config_[name].text())); }

  void read_addresses() {
    if (config_["address"].text().find('@') != std::string_view::npos)
      refuse("address",
             "RPC bridges to an Erlang node are not supported; use host:port of its MQTT listener");
    auto servers = parse_servers(config_, "address", config_["ssl"].boolean() ? 8883 : 1883);
    if (!servers && error_.empty()) error_ = servers.error().message;
    if (servers) settings_.addresses = *std::move(servers);
    settings_.round_robin = config_["round_robin"].boolean();
  }

  void read_identity(const BridgePlace& place) {
    const std::string_view version = config_["proto_ver"].text();
    settings_.version = version.ends_with('5')   ? mqtt::Version::v5
                        : version.ends_with('3') ? mqtt::Version::v3_1
                                                 : mqtt::Version::v3_1_1;
    std::string id = with_value(with_value(text("clientid"), "${node}", place.node), "${host}", place.host);
    settings_.clean_start = config_["clean_start"].boolean(true);
    if (config_["append"].boolean() && settings_.clean_start) id.append("_").append(place.random);
    settings_.client_id = mqtt_string("clientid", std::move(id));
    settings_.local_client_id = fmt::format("$bridge/{}", place.resource);
    settings_.username = text("username");
    settings_.password = text("password");
    if (settings_.username.empty() && !settings_.password.empty() && settings_.version != mqtt::Version::v5)
      refuse("password", "requires username, or proto_ver = mqttv5");
    settings_.bridge_mode = config_["bridge_mode"].boolean();
  }

  void read_limits() {
    settings_.keepalive_s =
        static_cast<std::uint16_t>((number("keepalive", 0, 65'535'000, " ms") + 999) / 1000);
    settings_.connect_timeout = duration("connect_timeout");
    settings_.reconnect_max = duration("reconnect_interval");
    settings_.reconnect_min = std::min(duration("reconnect_min"), settings_.reconnect_max);
    settings_.ack_timeout = duration("retry_interval");
    if (const std::int64_t window = number("max_inflight_size", 0, bridge_window_max); window != 0)
      settings_.window = static_cast<std::uint16_t>(window);
    settings_.packet_bytes_max =
        static_cast<std::uint32_t>(number("max_packet_size", 0, UINT32_MAX, " bytes"));
  }

  void read_notifications() {
    using enum BridgeSettings::Notifications;
    const std::string_view mode = config_["notifications"].text();
    settings_.notifications = mode == "on" ? on : mode == "local" ? local : off;
    settings_.notification_topic = with_value(text("notification_topic"), "${clientid}", settings_.client_id);
    if (settings_.notifications != off && !topic::is_valid_name(settings_.notification_topic))
      refuse("notification_topic", fmt::format("{} is not a topic name", settings_.notification_topic));
  }

  void read_psk() {
    constexpr std::size_t psk_digits_max = 512;
    const std::string_view digits = config_["psk"].text();
    for (std::size_t at = 0; at < digits.size(); at += 2) {
      std::uint8_t byte = 0;
      const char* const pair = digits.data() + at;
      if (digits.size() % 2 != 0 || digits.size() > psk_digits_max ||
          std::from_chars(pair, pair + 2, byte, 16).ptr != pair + 2)
        return refuse("psk", "expected at most 256 bytes in hexadecimal");
      settings_.psk.push_back(static_cast<char>(byte));
    }
    if (digits.empty() != config_["psk_identity"].text().empty())
      refuse("psk", "psk and psk_identity must be set together");
    if (!digits.empty() && !config_["ssl"].boolean()) refuse("psk", "requires ssl");
  }

  std::vector<BridgeTopic> topics(std::string_view name, bool outbound) {
    if (config_[name].size() > bridge_topics_max)
      refuse(name, fmt::format("more than {}", bridge_topics_max));
    std::vector<BridgeTopic> all;
    for (const Value& item : config_[name].items()) all.push_back(topic_of(name, item, outbound));
    return all;
  }

  void check_members(std::string_view name, const Value& item, bool outbound) {
    for (const Member& member : item.members()) {
      const std::string_view key = member.name();
      const bool is_text = key == "topic" || key == "strip" || key == "add" || (!outbound && key == "source");
      const std::int64_t qos = member.value.integer(-1);
      const bool valid = is_text        ? member.value.is_text()
                         : key == "qos" ? qos >= 0 && qos <= 2
                                        : !outbound && key == "no_local" && member.value.is_bool();
      if (!valid) refuse(name, fmt::format("the member {} is unknown or has an invalid value", key));
    }
  }

  BridgeTopic topic_of(std::string_view name, const Value& item, bool outbound) {
    check_members(name, item, outbound);
    const std::string_view written = item.text(item["topic"].text());
    const auto shared = topic::parse_shared(written);
    BridgeTopic result{.filter = std::string(shared ? shared->filter : written),
                       .subscribe_as = std::string(written),
                       .qos = static_cast<mqtt::QoS>(item["qos"].integer(outbound ? 2 : 0)),
                       .strip = std::string(item["strip"].text()),
                       .add = std::string(item["add"].text()),
                       .source = std::string(item["source"].text()),
                       // [MQTT-3.8.3-4] A shared subscription must not have No Local.
                       .no_local = !shared && item["no_local"].boolean(true)};
    if (!topic::is_valid_filter(written) || topic::is_shared(result.filter))
      refuse(name, fmt::format("`{}` is not a topic filter", written));
    for (const std::string& prefix : {result.strip, result.add}) {
      if (!prefix.empty() && !topic::is_valid_name(prefix))
        refuse(name, fmt::format("the prefix `{}` is not part of a topic name", prefix));
    }
    return result;
  }

  const Value& config_;
  BridgeSettings settings_;
  std::string error_;
};

}  // namespace

Result<BridgeSettings> read_bridge_settings(const Value& config, const BridgePlace& place) {
  return BridgeConfigReader(config).read(place);
}

}  // namespace meshmq::rule
