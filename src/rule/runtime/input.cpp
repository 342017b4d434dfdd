#include "rule/runtime/input.hpp"

#include <fmt/format.h>

#include <array>
#include <bit>
#include <map>
#include <vector>

#include "mqtt/property_names.hpp"
#include "rule/sql/events.hpp"

namespace meshmq::rule {
namespace {

Member named(std::string_view name, const Value& value) {
  return {Value::borrow(name), value.view()};
}

Value text_if_known(std::string_view text) {
  return text.empty() ? Value() : Value::borrow(text);
}

std::string_view host_of(std::string_view peername) {
  const std::string_view host = peername.substr(0, peername.rfind(':'));
  return host.starts_with('[') ? host.substr(1, host.size() - 2) : host;
}

bool is_delivery(mqtt::EventKind kind) {
  return kind == mqtt::EventKind::message_delivered || kind == mqtt::EventKind::message_acked ||
         kind == mqtt::EventKind::delivery_dropped;
}

/// 32 digits that start with the time in microseconds, as in EMQ X.
Value message_id(const mqtt::Message& message, Workspace& work) {
  const std::uint64_t halves[] = {static_cast<std::uint64_t>(message.created_at()) * 1000, message.id()};
  char digits[32];
  for (unsigned i = 0; i < 32; ++i) digits[i] = "0123456789ABCDEF"[halves[i / 16] >> (60 - i % 16 * 4) & 0xF];
  return work.text({digits, sizeof digits});
}

void add_user_properties(std::string_view encoded, std::vector<Member>& members, Workspace& work) {
  std::map<std::string_view, std::string_view> last;
  std::vector<Value> pairs;
  for (const mqtt::Property& property : mqtt::UserProperties(encoded)) {
    if (!work.spend(4)) return;
    last[property.key] = property.bytes;
    pairs.push_back(work.object(std::array{named("key", Value::borrow(property.key)),
                                           named("value", Value::borrow(property.bytes))}));
  }
  if (pairs.empty()) return;
  std::vector<Member> distinct;
  for (const auto& [key, value] : last) distinct.push_back(named(key, Value::borrow(value)));
  members.push_back(named("User-Property", work.object(distinct)));
  members.push_back(named("User-Property-Pairs", work.list(pairs)));
}

}  // namespace

std::optional<mqtt::PropertyId> property_named(std::string_view name) {
  for (const mqtt::PropertyName& known : mqtt::property_names) {
    if (known.name == name) return known.id;
  }
  return std::nullopt;
}

Value Input::get(Column column, std::string_view name) {
  if (!all_.is_missing()) return work_.member(all_, name);
  return (columns_ & column_set(column)) != 0 ? compute(column) : Value();
}

Value Input::all() {
  if (!all_.is_missing()) return all_.view();
  std::array<Member, 24> members;
  std::size_t count = 0;
  for (ColumnSet rest = columns_; rest != 0; rest &= rest - 1) {
    const auto column = static_cast<Column>(std::countr_zero(rest));
    members.at(count++) = named(name_of(column), compute(column));
  }
  all_ = work_.object(std::span(members).first(count));
  return all_.view();
}

Value Input::compute(Column column) {
  const mqtt::Event& e = *event_;
  switch (column) {
    case Column::event:
      if (e.kind == mqtt::EventKind::source_message) return work_.text(fmt::format("$bridges/{}", e.name));
      return Value::borrow(event_type(e.kind).name);
    case Column::timestamp:
    case Column::disconnected_at:
    case Column::activated_at:
    case Column::deactivated_at:
      return environment_.now.wall;
    case Column::node:
      return Value::borrow(environment_.node);
    case Column::metadata:
      return work_.object(std::array{named("rule_id", Value::borrow(environment_.rule_id))});
    case Column::topic:
      return Value::borrow(e.message != nullptr ? e.message->topic() : e.topic);
    case Column::qos:
      return static_cast<int>(e.message != nullptr && !is_delivery(e.kind) ? e.message->qos() : e.qos);
    case Column::opts:
      return work_.object(std::array{named("qos", static_cast<int>(e.qos)), named("rh", e.retain_handling),
                                     named("rap", e.retain_as_published ? 1 : 0),
                                     named("nl", e.no_local ? 1 : 0)});
    case Column::reason:
    case Column::reason_code:
    case Column::result:
      return text_if_known(e.reason);
    case Column::action:
      return text_if_known(e.action);
    case Column::name:
    case Column::authz_source:
      return text_if_known(e.name);
    case Column::message:
      return Value::borrow(e.text);
    case Column::details:
      return Value::object();
    case Column::is_superuser:
      return e.superuser;
    case Column::puback_props:
    case Column::conn_props:
    case Column::disconn_props:
    case Column::sub_props:
    case Column::unsub_props:
      return properties(e.properties);
    default:
      return client_column(column);
  }
}

Value Input::client_column(Column column) {
  const mqtt::EventClient& client = event_->client;
  switch (column) {
    case Column::clientid:
      return client.client_id.empty() ? message_column(Column::from_clientid)
                                      : Value::borrow(client.client_id);
    case Column::username:
      return text_if_known(client.username);
    case Column::is_anonymous:
      return client.username.empty();
    case Column::peerhost:
      return text_if_known(host_of(client.peername));
    case Column::peername:
    case Column::server:
      return text_if_known(client.peername);
    case Column::sockname:
      return work_.text(fmt::format("0.0.0.0:{}", client.listener_port));
    case Column::mountpoint:
      return text_if_known(client.mountpoint);
    case Column::proto_name:
      return Value::borrow(client.version == mqtt::Version::v3_1 ? "MQIsdp" : "MQTT");
    case Column::proto_ver:
      return static_cast<int>(client.version);
    case Column::keepalive:
      return client.keepalive_s;
    case Column::clean_start:
      return client.clean_start;
    case Column::expiry_interval:
      return client.expiry_s;
    case Column::receive_maximum:
      return client.receive_maximum;
    case Column::is_bridge:
      return client.bridge;
    case Column::connected_at:
      return client.connected_at;
    case Column::client_attrs:
      return attributes();
    default:
      return message_column(column);
  }
}

Value Input::message_column(Column column) {
  if (event_->message == nullptr) return {};
  const mqtt::Message& message = *event_->message;
  switch (column) {
    case Column::id:
      return message_id(message, work_);
    case Column::payload:
      return Value::borrow(message.payload());
    case Column::from_clientid:
      return text_if_known(message.publisher());
    case Column::from_username:
      return text_if_known(event_->from_username);
    case Column::flags:
      return work_.object(std::array{named("dup", event_->dup), named("retain", message.retain())});
    case Column::dup:
      return event_->dup;
    case Column::retain:
      return message.retain();
    case Column::pub_props:
      return message_properties();
    case Column::headers:
      return headers();
    case Column::publish_received_at:
    case Column::message_received_at:
      return message.created_at();
    default:
      return {};
  }
}

Value Input::properties(std::string_view encoded) {
  std::vector<Member> members;
  for (const mqtt::Property& property : mqtt::PropertyList(encoded)) {
    if (!work_.spend(1)) return {};
    for (const mqtt::PropertyName& known : mqtt::property_names) {
      if (known.id != property.id || Value::borrow_object(members).find(known.name) != nullptr) continue;
      members.push_back(
          named(known.name, known.text ? Value::borrow(property.bytes) : Value(property.number)));
    }
  }
  add_user_properties(encoded, members, work_);
  const Value found = work_.object(members);
  if (dialect_ == Dialect::v4 || found.find("User-Property") != nullptr) return found.view();
  return work_.with_member(found, "User-Property", Value::object());
}

Value Input::message_properties() {
  const mqtt::Message& message = *event_->message;
  const Value found = properties(message.properties());
  if (message.expiry_s() == mqtt::Message::no_expiry) return found.view();
  return work_.with_member(found, "Message-Expiry-Interval", message.expiry_s());
}

/// They describe the publisher, of whom a delivery knows only the user name.
Value Input::headers() {
  const bool delivery = is_delivery(event_->kind);
  const std::array members{
      named("username", compute(delivery ? Column::from_username : Column::username)),
      named("protocol", Value::borrow("mqtt")), named("properties", message_properties()),
      named("peerhost", compute(Column::peerhost)), named("proto_ver", compute(Column::proto_ver))};
  return work_.object(std::span(members).first(delivery ? 3 : 5));
}

Value Input::attributes() {
  Value all_attributes = Value::object();
  for (const auto& [key, value] : event_->client.attributes) {
    all_attributes = work_.with_member(all_attributes, key, Value::borrow(value));
  }
  return all_attributes;
}

}  // namespace meshmq::rule
