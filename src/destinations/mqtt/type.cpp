// The settings and records of MQTT bridges.

#include <fmt/format.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "json/json.hpp"
#include "rule/actions/bridge_record.hpp"
#include "rule/actions/bridge_settings.hpp"
#include "rule/actions/field_template.hpp"
#include "rule/actions/mqtt_bridge.hpp"
#include "rule/actions/params.hpp"
#include "rule/actions/republish.hpp"
#include "topic/filter.hpp"

namespace meshmq::rule {

namespace {

Result<mqtt::QoS> write_bridge_record(const BridgeRecord& record, RecordWriter& out) {
  if (!topic::is_valid_name(record.publish.topic))
    return fail(Errc::invalid_argument, fmt::format("`{:.200}` is not a topic name", record.publish.topic));
  record.write(out);
  return mqtt::min_qos(record.publish.qos, mqtt::QoS::at_least_once);
}

const mqtt::Message* message_to_bridge(const ActionInput& input) {
  return input.event == nullptr ? nullptr : input.event->message;
}

Result<mqtt::QoS> write_with_properties(Republished message, const Value& properties,
                                        const ActionInput& input, RecordWriter& out) {
  if (auto set = set_publish_properties(message, properties); !set) return tl::unexpected(set.error());
  BridgeRecord record{.publish = {.topic = message.topic,
                                  .payload = message.payload,
                                  .properties = message.properties,
                                  .qos = message.qos,
                                  .retain = message.retain}};
  const mqtt::Message* original = message_to_bridge(input);
  if (original != nullptr && message.expiry_s != mqtt::Message::no_expiry)
    record.expires_at = original->created_at() + WallMillis{message.expiry_s} * 1000;
  // No parameter of the action affects these, and their column may not have been kept.
  if (const auto earlier = input.earlier == nullptr ? std::nullopt : BridgeRecord::read(*input.earlier)) {
    record.publish.properties = earlier->publish.properties;
    record.expires_at = earlier->expires_at;
  }
  return write_bridge_record(record, out);
}

class ForwardFormat final : public RecordFormat {
 public:
  explicit ForwardFormat(std::vector<BridgeTopic> forwards) : forwards_(std::move(forwards)) {}

  Result<mqtt::QoS> render(const ActionInput& input, RecordWriter& out) const override {
    const mqtt::Message* message = message_to_bridge(input);
    const auto route =
        message == nullptr ? std::nullopt : find_route(forwards_, message->topic(), input.node);
    if (!route)
      return fail(Errc::invalid_argument, "there is no message that a forward of the bridge matches");
    BridgeRecord record = BridgeRecord::of(*message);
    record.publish.topic = route->topic;
    record.publish.qos = mqtt::min_qos(message->qos(), route->qos_max);
    return write_bridge_record(record, out);
  }
  bool uses_columns() const override { return false; }
  bool uses_message() const override { return true; }

 private:
  std::vector<BridgeTopic> forwards_;
};

std::optional<mqtt::QoS> bridge_qos_of(std::string_view text) {
  if (text != "0" && text != "1" && text != "2") return std::nullopt;
  return static_cast<mqtt::QoS>(text[0] - '0');
}

std::optional<bool> bridge_retain_of(std::string_view text) {
  if (text == "true" || text == "1") return true;
  return text == "false" || text == "0" ? std::optional(false) : std::nullopt;
}

/// `data_to_mqtt_broker`
class PublishFormat final : public RecordFormat {
 public:
  PublishFormat(const Value& params, const Value& config, Dialect dialect)
      : mountpoint_(config["mountpoint"].text()),
        topic_(params["forward_topic"].text(), dialect),
        payload_(FieldTemplate::document(params["payload_tmpl"].text(), dialect, false)),
        qos_(params["qos"].text(), dialect),
        retain_(params["retain"].text(), dialect),
        dialect_(dialect) {}

  /// Values without placeholders are checked when the rule is created.
  Result<void> check() const {
    const auto constant = [](const FieldTemplate& field, std::string_view otherwise) {
      const Template& text = field.source();
      return text.empty() || text.has_placeholders() ? otherwise : std::string_view(text.segments()[0].text);
    };
    if (!topic::is_valid_name(constant(topic_, "t")))
      return bad_param("forward_topic", "expected a topic name without wildcards");
    if (!bridge_qos_of(constant(qos_, "1"))) return bad_param("qos", "expected 0, 1 or 2");
    if (!bridge_retain_of(constant(retain_, "true"))) return bad_param("retain", "expected true or false");
    return {};
  }

  Result<mqtt::QoS> render(const ActionInput& input, RecordWriter& out) const override {
    const mqtt::Message* message = message_to_bridge(input);
    std::string topic = with_value(mountpoint_, "${node}", input.node);
    if (topic_.source().empty()) {
      const std::string_view own = message != nullptr ? message->topic() : input.columns["topic"].text();
      if (own.empty()) return bad_param("forward_topic", "required, because the event has no topic");
      topic += own;
    }
    std::string payload;
    std::string qos;
    std::string retain;
    for (const auto& [from, to] : {std::pair(&topic_, &topic), std::pair(&payload_, &payload),
                                   std::pair(&qos_, &qos), std::pair(&retain_, &retain)}) {
      if (auto done = from->render(*to, input); !done) return tl::unexpected(done.error());
    }
    const auto is_unset = [](const std::string& text) { return text.empty() || text == "undefined"; };
    const auto level = !is_unset(qos)       ? bridge_qos_of(qos)
                       : message != nullptr ? message->qos()
                                            : mqtt::QoS::at_least_once;
    const auto retained =
        is_unset(retain) ? message != nullptr && message->retain() : bridge_retain_of(retain);
    if (!level) return bad_param("qos", fmt::format("expected 0, 1 or 2, not {:.20}", qos));
    if (!retained) return bad_param("retain", fmt::format("expected true or false, not {:.20}", retain));
    // EMQ X 4.3 forwards no properties.
    const Value properties = dialect_ == Dialect::v5 ? input.columns["pub_props"].view() : Value();
    const std::size_t payload_bytes = payload.size();
    auto written = write_with_properties(
        {.topic = std::move(topic), .payload = std::move(payload), .qos = *level, .retain = *retained},
        properties, input, out);
    if (written && payload_.is_all_columns()) out.mark_all_columns(payload_bytes);
    return written;
  }
  bool uses_message() const override { return true; }
  bool reads_only_placeholders() const override {
    return !payload_.is_all_columns() && !topic_.source().empty() && dialect_ == Dialect::v4;
  }

 private:
  std::string mountpoint_;
  FieldTemplate topic_;
  FieldTemplate payload_;
  FieldTemplate qos_;
  FieldTemplate retain_;
  Dialect dialect_;
};

Result<RecordFormatPtr> compile_bridge_forward(const Value& /*params*/, const Value& config, Dialect) {
  auto settings = read_bridge_settings(config);
  if (!settings) return tl::unexpected(settings.error());
  return std::make_shared<const ForwardFormat>(std::move(settings->forwards));
}

Result<RecordFormatPtr> compile_bridge_publish(const Value& params, const Value& config, Dialect dialect) {
  auto format = std::make_shared<const PublishFormat>(params, config, dialect);
  if (auto checked = format->check(); !checked) return tl::unexpected(checked.error());
  return format;
}

Result<void> check_bridge(const Value& config) {
  if (auto settings = read_bridge_settings(config); !settings) return tl::unexpected(settings.error());
  if (const auto prefix = config["mountpoint"].text(); !prefix.empty() && !topic::is_valid_name(prefix))
    return bad_param("mountpoint", "expected the beginning of a topic name, without wildcards");
  if (config["verify"].boolean() && !config["verify_name"].boolean() && config["cacertfile"].is_missing())
    return bad_param("cacertfile", "required for verify_name = false");
  return check_connection_params(config);
}

std::vector<Param> bridge_connection_params() {
  using enum Param::Type;
  return {
      {"address", string, "", "host:port of the remote broker; several are separated by commas.", true},
      {"round_robin", boolean, "false", "Stay with a later address instead of returning to the first."},
      {"park_over_quota", boolean, "false", "Let other clients pass a message that exceeds a remote quota."},
      {"bind_address", string, "", "The local IP address to connect from."},
      {"clientid", string, R"("meshmq")",
       "The client ID. ${node} is the node's name, ${host} the host name."},
      {"append", boolean, "true", "Append a random suffix to the client ID, unless clean_start is false."},
      {"username", string, "", "The username at the remote broker."},
      {"password", string, "", "The password at the remote broker.", false, true},
      {"proto_ver",
       string,
       R"("mqttv4")",
       "The MQTT version: 3.1, 3.1.1 or 5.",
       false,
       false,
       {"mqttv3", "mqttv4", "mqttv5"}},
      {"bridge_mode", boolean, "false",
       "Tell an MQTT 3 broker that this is a bridge, which prevents echoes."},
      {"clean_start", boolean, "true", "Discard the session at the remote broker when the connection ends."},
      {"keepalive", duration, R"("60s")", "The keepalive interval; 0s turns it off."},
      {"connect_timeout", duration, R"("10s")", "The time limit for connecting to one address."},
      {"reconnect_min", duration, R"("1s")",
       "The first pause before reconnecting; it doubles with each failure."},
      {"reconnect_interval", duration, R"("30s")", "The longest pause before reconnecting."},
      {"pool_size", number, "",
       "The most connections that may be used. A bridge uses one, which keeps the order."},
      {"ssl", boolean, "false", "Connect with TLS."},
      {"verify_name", boolean, "true", "With verify, also check the name in the server's certificate."},
      {"tls_versions", string, R"("tlsv1.3,tlsv1.2")", "The TLS versions to offer."},
      {"ciphers", string, "", "The cipher suites to offer, by their OpenSSL names."},
      {"alpn", string, "", "The ALPN protocols to offer."},
      {"psk_identity", string, "", "The identity of a pre-shared key for TLS."},
      {"psk", string, "", "The pre-shared key, in hexadecimal.", false, true},
  };
}

std::vector<Param> bridge_message_params() {
  using enum Param::Type;
  return {
      {"mountpoint", string, R"("bridge/aws/${node}/")", "The prefix of the topics of data_to_mqtt_broker."},
      {"forwards", array, "", "What is sent: topic filters, or objects with topic, qos, strip and add."},
      {"subscriptions", array, "",
       "What is received: objects with topic, qos, strip, add, source and no_local."},
      {"retry_interval", duration, R"("20s")",
       "Reconnect and resend after this long without an acknowledgement."},
      {"max_inflight_size", number, "32", "The most unacknowledged messages; 0 means 32."},
      {"max_packet_size", bytes, "0", "Larger packets are rejected instead of sent; 0: no limit."},
      {"outgoing_retain", boolean, "true", "Send the retain flag."},
      {"send_retained", boolean, "false",
       "Send the retained messages that forwards match after each connect."},
      {"attempt_unsubscribe", boolean, "false",
       "Unsubscribe from the forwarded topics at the remote broker."},
      {"notifications",
       string,
       R"("off")",
       "Publish the state, 1 or 0, on both brokers (on) or only here (local).",
       false,
       false,
       {"off", "on", "local"}},
      {"notification_topic", string, R"("$SYS/broker/connection/${clientid}/state")",
       "The topic of the state."},
      {"disk_cache", boolean, "", "Accepted for EMQ X: the backlog is always on disk."},
  };
}

emqx5::Type mqtt_connector_type() {
  using Form = emqx5::Field::Form;
  return {"mqtt",
          "bridge_mqtt",
          "data_to_mqtt_broker",
          emqx5::with_tls({{"server", "address"},
                           {"proto_ver", "proto_ver", Form::protocol},
                           {"clientid_prefix", "clientid"},
                           {"username", "username"},
                           {"password", "password"},
                           {"clean_start", "clean_start"},
                           {"keepalive", "keepalive", Form::same, R"("160s")"},
                           {"bridge_mode", "bridge_mode"},
                           {"retry_interval", "retry_interval", Form::millis, R"("15s")"},
                           {"connect_timeout", "connect_timeout"},
                           {"reconnect_interval", "reconnect_interval", Form::millis, R"("15s")"},
                           {"max_inflight", "max_inflight_size"},
                           {"pool_size", "pool_size"}},
                          "ssl"),
          {{"topic", "forward_topic"},
           {"qos", "qos", Form::same, "1"},
           {"retain", "retain", Form::same, "false"},
           {"payload", "payload_tmpl"}}};
}

}  // namespace

ResourceType mqtt_type() {
  using enum Param::Type;
  std::vector<Param> params = bridge_connection_params();
  add_tls_params(params, false);
  for (Param& param : bridge_message_params()) params.push_back(std::move(param));
  ActionType publish{
      "data_to_mqtt_broker",
      "Publish to an MQTT broker",
      "Publishes each result to the remote broker.",
      {{"forward_topic", string, "", "A template for the topic. Default: the message's topic."},
       {"payload_tmpl", string, "", "A template for the payload. Default: all columns as JSON."},
       {"qos", string, "", "0, 1, 2 or a placeholder. Default: the message's QoS, or 1 for other events."},
       {"retain", string, "", "true, false or a placeholder. Default: the message's retain flag."}},
      compile_bridge_publish};
  ActionType forward{
      bridge_forward_action,
      "Forward over an MQTT bridge",
      "Sends the message unchanged, with the topic and QoS that the forwards of the resource give it.",
      {},
      compile_bridge_forward};
  return {.name = bridge_type_name,
          .title = "MQTT bridge",
          .description = "Exchanges messages with another MQTT broker over one connection per cluster.",
          .params = std::move(params),
          .actions = {std::move(publish), std::move(forward)},
          .defaults = {.lanes = 1},
          .single_lane = true,
          .check = check_bridge,
          .connectors = {mqtt_connector_type()}};
}

}  // namespace meshmq::rule
