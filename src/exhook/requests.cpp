// The field numbers are those of docs/integrate/exhook.proto.

#include "exhook/requests.hpp"

#include <fmt/format.h>

#include <charconv>
#include <utility>

#include "mqtt/property_names.hpp"
#include "protobuf/writer.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::exhook {

namespace {

using mqtt::EventKind;
using protobuf::Writer;

constexpr std::string_view product_name = "MeshMQ";

constexpr std::pair<EventKind, Hook> event_hooks[] = {
    {EventKind::message_publish, Hook::message_publish},
    {EventKind::message_delivered, Hook::message_delivered},
    {EventKind::message_acked, Hook::message_acked},
    {EventKind::message_dropped, Hook::message_dropped},
    {EventKind::client_connect, Hook::client_connect},
    {EventKind::client_connack, Hook::client_connack},
    {EventKind::client_connected, Hook::client_connected},
    {EventKind::client_disconnected, Hook::client_disconnected},
    {EventKind::subscribe_packet, Hook::client_subscribe},
    {EventKind::unsubscribe_packet, Hook::client_unsubscribe},
    {EventKind::session_created, Hook::session_created},
    {EventKind::session_subscribed, Hook::session_subscribed},
    {EventKind::session_unsubscribed, Hook::session_unsubscribed},
    {EventKind::session_resumed, Hook::session_resumed},
    {EventKind::session_discarded, Hook::session_discarded},
    {EventKind::session_taken_over, Hook::session_takenover},
    {EventKind::session_terminated, Hook::session_terminated},
};

std::string_view peer_host(std::string_view peername) {
  const std::string_view host = peername.substr(0, peername.rfind(':'));
  return host.starts_with('[') ? host.substr(1, host.size() - 2) : host;
}

std::uint16_t peer_port(std::string_view peername) {
  const std::string_view digits = peername.substr(peername.rfind(':') + 1);
  std::uint16_t port = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), port);
  return port;
}

std::string text_pair(std::string_view name, std::string_view value) {
  return Writer().text(1, name).text(2, value).take();
}

void add_properties(Writer& out, std::string_view encoded, std::uint32_t field, std::uint32_t user_field) {
  for (const mqtt::Property& property : mqtt::PropertyList(encoded)) {
    if (property.id == mqtt::PropertyId::user_property)
      out.bytes(user_field, text_pair(property.key, property.bytes));
    for (const mqtt::PropertyName& known : mqtt::property_names) {
      if (known.id != property.id) continue;
      out.bytes(field, text_pair(known.name,
                                 known.text ? std::string(property.bytes) : std::to_string(property.number)));
    }
  }
}

std::string message_headers(const mqtt::EventClient& publisher) {
  Writer out;
  if (!publisher.username.empty()) out.bytes(8, text_pair("username", publisher.username));
  if (!publisher.peername.empty())
    out.bytes(8, text_pair("protocol", "mqtt"))
        .bytes(8, text_pair("peerhost", peer_host(publisher.peername)));
  return out.take();
}

std::string subscription_options(const mqtt::Subscription& subscription) {
  const auto shared = topic::parse_shared(subscription.filter);
  return Writer()
      .varint(1, static_cast<std::uint64_t>(subscription.qos))
      .text(2, shared ? shared->group : std::string_view())
      .varint(3, static_cast<std::uint64_t>(subscription.retain_handling))
      .varint(4, subscription.retain_as_published)
      .varint(5, subscription.no_local)
      .take();
}

mqtt::Subscription subscription_of(const mqtt::Event& event) {
  return {.filter = event.topic,
          .qos = event.qos,
          .no_local = event.no_local,
          .retain_as_published = event.retain_as_published,
          .retain_handling = static_cast<mqtt::RetainHandling>(event.retain_handling)};
}

std::string utc_time(WallMillis time) {
  const std::int64_t seconds = time / 1000;
  const std::chrono::year_month_day date{std::chrono::sys_days(std::chrono::days(seconds / 86'400))};
  return fmt::format("{}-{:02}-{:02}T{:02}:{:02}:{:02}+00:00", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                     seconds / 3600 % 24, seconds / 60 % 60, seconds % 60);
}

bool has_exact_names(const mqtt::EventClient& client) {
  return protobuf::is_utf8(client.client_id) && protobuf::is_utf8(client.username) &&
         protobuf::is_utf8(client.cn) && protobuf::is_utf8(client.dn);
}

}  // namespace

std::optional<Hook> hook_of(EventKind kind) {
  for (const auto& [known, hook] : event_hooks) {
    if (known == kind) return hook;
  }
  return std::nullopt;
}

Requests::Requests(BrokerInfo broker)
    : broker_(std::move(broker)),
      meta_(Writer()
                .text(1, broker_.node)
                .text(2, broker_.version)
                .text(3, product_name)
                .text(4, broker_.cluster)
                .take()) {}

std::string Requests::provider_loaded(Version version, Now now) const {
  const auto uptime_ms = static_cast<std::uint64_t>((now.mono - broker_.started).count());
  Writer info;
  info.text(1, broker_.version).text(2, product_name).text(4, utc_time(now.wall));
  version == Version::v1 ? info.text(3, fmt::format("{} seconds", uptime_ms / 1000))
                         : info.varint(3, uptime_ms);
  return Writer().bytes(1, info.take()).bytes(2, meta_).take();
}

std::string Requests::provider_unloaded() const {
  return Writer().bytes(1, meta_).take();
}

Job Requests::event(Hook hook, const mqtt::Event& event) const {
  Job job{
      .hook = hook, .order_key = std::string(event.client.client_id), .request = event_request(hook, event)};
  if (event.message != nullptr) job.topic = event.message->topic();
  // EMQX 5 has corrected the spelling.
  if (hook == Hook::client_disconnected && event.reason == "takeovered") {
    job.request = Writer(std::move(job.request)).text(2, "takenover").take();
    job.v1_fields = Writer().text(2, event.reason).take();
  }
  return job;
}

std::string Requests::event_request(Hook hook, const mqtt::Event& event) const {
  if (hook == Hook::client_connect || hook == Hook::client_connack) return connection_request(hook, event);
  if (hook == Hook::client_subscribe || hook == Hook::client_unsubscribe) return filters_request(event);
  Writer out;
  out.bytes(1, hook == Hook::message_dropped
                   ? message_info(*event.message, event.qos, message_headers(event.client))
                   : client_info(event.client, event.superuser));
  switch (hook) {
    case Hook::client_disconnected:
    case Hook::session_terminated:
    case Hook::message_dropped:
      return out.text(2, event.reason).bytes(3, meta_).take();
    case Hook::session_subscribed:
      return out.text(2, event.topic)
          .bytes(3, subscription_options(subscription_of(event)))
          .bytes(4, meta_)
          .take();
    case Hook::session_unsubscribed:
      return out.text(2, event.topic).bytes(3, meta_).take();
    case Hook::message_delivered:
    case Hook::message_acked:
      out.bytes(2,
                message_info(*event.message, event.qos, message_headers({.username = event.from_username})));
      return out.bytes(3, meta_).take();
    default:
      return out.bytes(2, meta_).take();
  }
}

std::string Requests::connection_request(Hook hook, const mqtt::Event& event) const {
  const mqtt::EventClient& client = event.client;
  Writer info;
  info.text(1, broker_.node).text(2, client.client_id).text(3, client.username);
  info.text(4, peer_host(client.peername)).varint(5, client.listener_port);
  info.text(6, client.version == mqtt::Version::v3_1 ? "MQIsdp" : "MQTT");
  info.text(7, std::to_string(static_cast<int>(client.version)));
  info.varint(8, client.keepalive_s).varint(9, peer_port(client.peername));
  Writer out;
  out.bytes(1, info.take());
  if (hook == Hook::client_connack) return out.text(2, event.reason).bytes(4, meta_).take();
  add_properties(out, event.properties, 2, 4);
  return out.bytes(3, meta_).take();
}

std::string Requests::filters_request(const mqtt::Event& event) const {
  Writer out;
  out.bytes(1, client_info(event.client, event.superuser));
  add_properties(out, event.properties, 2, 5);
  for (const mqtt::Subscription& one : event.subscriptions) {
    Writer filter;
    filter.text(1, one.filter).varint(2, static_cast<std::uint64_t>(one.qos));
    out.bytes(3, filter.bytes(3, subscription_options(one)).take());
  }
  return out.bytes(4, meta_).take();
}

Job Requests::authenticate(const mqtt::EventClient& client, std::string_view password) const {
  return {.hook = Hook::client_authenticate,
          .order_key = std::string(client.client_id),
          .request = Writer().bytes(1, client_info(client, false, password)).bytes(3, meta_).take(),
          .is_garbled = !has_exact_names(client) || !protobuf::is_utf8(password)};
}

Job Requests::authorize(const mqtt::EventClient& client, bool subscribes, std::string_view topic) const {
  Writer out;
  out.bytes(1, client_info(client, false)).varint(2, subscribes).text(3, topic).bytes(5, meta_);
  return {.hook = Hook::client_authorize,
          .order_key = std::string(client.client_id),
          .request = out.take(),
          .is_garbled = !has_exact_names(client)};
}

Job Requests::publish(const mqtt::EventClient& client, mqtt::MessagePtr message) {
  return {.hook = Hook::message_publish,
          .order_key = std::string(client.client_id),
          .request = message_headers(client),
          .message = std::move(message)};
}

std::string Requests::complete(const Job& job) const {
  if (job.hook != Hook::message_publish)
    return Writer(job.request).varint(job.hook == Hook::client_authenticate ? 2 : 4, job.result).take();
  const mqtt::Message& message = *job.message;
  Writer out;
  out.bytes(2, meta_);
  add_properties(out, message.properties(), 3, 4);
  if (message.expiry_s() != mqtt::Message::no_expiry)
    out.bytes(3, text_pair("Message-Expiry-Interval", std::to_string(message.expiry_s())));
  return out.bytes(1, message_info(message, message.qos(), job.request)).take();
}

std::string Requests::client_info(const mqtt::EventClient& client, bool superuser,
                                  std::string_view password) const {
  Writer out;
  out.text(1, broker_.node).text(2, client.client_id).text(3, client.username).text(4, password);
  out.text(5, peer_host(client.peername)).varint(6, client.listener_port).text(7, "mqtt");
  out.text(8, client.mountpoint).varint(9, superuser).varint(10, client.username.empty());
  return out.text(11, client.cn).text(12, client.dn).varint(13, peer_port(client.peername)).take();
}

std::string Requests::message_info(const mqtt::Message& message, mqtt::QoS qos, std::string headers) const {
  Writer out(std::move(headers));
  // Without EMQX's time prefix, because each node adjusts a message's time to its own clock.
  out.text(1, broker_.node).bytes(2, fmt::format("{:032X}", message.id()));
  out.varint(3, static_cast<std::uint64_t>(qos)).text(4, message.publisher()).text(5, message.topic());
  return out.varint(7, static_cast<std::uint64_t>(message.created_at())).bytes(6, message.payload()).take();
}

}  // namespace meshmq::exhook
