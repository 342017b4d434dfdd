#include "admin/operations/messages.hpp"

#include <memory>

#include "admin/context/bulk.hpp"
#include "broker/contract/messages/topic_check.hpp"
#include "mqtt/properties.hpp"
#include "mqtt/utf8.hpp"
#include "node/access/access_admin.hpp"
#include "node/retained_and_delayed.hpp"
#include "topic/control_topic.hpp"
#include "topic/delayed_topic.hpp"
#include "topic/filter.hpp"

namespace meshmq::admin {

namespace {

constexpr std::string_view expected_mqtt_text = "UTF-8 without NUL";

/// Subscribers would close their connections over an invalid property.
Checked<std::string> requested_properties(const MessageRequest& request) {
  using Id = mqtt::PropertyId;
  if (!mqtt::is_valid_utf8(request.content_type.str())) return must_be("content_type", expected_mqtt_text);
  if (!request.response_topic.empty() && !topic::is_valid_name(request.response_topic.str()))
    return must_be("response_topic", "a topic without wildcards");
  std::string encoded;
  const auto append = [&](Id id, const ShortString& value) {
    if (!value.empty()) mqtt::append_string_property(encoded, id, value.str());
  };
  if (request.payload_is_text) mqtt::append_byte_property(encoded, Id::payload_format_indicator, 1);
  append(Id::content_type, request.content_type);
  append(Id::response_topic, request.response_topic);
  append(Id::correlation_data, request.correlation_data);
  for (const auto& [name, value] : request.user_properties) {
    if (!mqtt::is_valid_utf8(name.str()) || !mqtt::is_valid_utf8(value.str()))
      return must_be("user_properties", expected_mqtt_text);
    mqtt::append_user_property(encoded, name.str(), value.str());
  }
  return encoded;
}

Result<void> check_requested_topic(const broker::Config& zones, const std::string& name, Now now) {
  if (const std::string_view fault = broker::internal_topic_fault(zones, name); !fault.empty())
    return fail(topic::is_valid_name(name) ? Errc::limit_exceeded : Errc::malformed, std::string(fault));
  if (zones.delayed && topic::is_delayed(name) && !topic::parse_delayed(name, now.wall))
    return fail(Errc::invalid_argument, std::string(to_string(broker::PublishRefusal::invalid_delay)));
  return {};
}

}  // namespace

Checked<mqtt::MessagePtr> make_message(node::Control& control, const MessageRequest& request, Now now) {
  if (const auto checked = check_requested_topic(control.access().config().broker, request.topic, now);
      !checked)
    return tl::unexpected(FieldError(checked.error(), "topic"));
  if (control.access().reserves_control_topics() && topic::is_control(topic::final_topic(request.topic)))
    return must_be("topic", "outside $CONTROL/, which is reserved for dynamic security");
  if (request.by_publisher_key && topic::final_topic(request.topic).starts_with("$SYS/brokers/"))
    return must_be("topic", "outside $SYS/brokers/ for an API key with the role publisher");
  if (!mqtt::is_valid_utf8(request.publisher.str())) return must_be("clientid", expected_mqtt_text);
  const auto properties = requested_properties(request);
  if (!properties) return tl::unexpected(properties.error());
  std::string_view sender = request.publisher.str();
  if (sender.empty() || control.access().config().ignores_api_client_id)
    sender = control.access().config().api_sender;
  return mqtt::Message::make({.topic = request.topic,
                              .payload = request.payload,
                              .properties = *properties,
                              .publisher = sender,
                              .qos = request.qos,
                              .retain = request.retain,
                              .expiry_s = request.expiry_s,
                              .created_at = now.wall});
}

Result<void> remove_retained(Context& context, const std::string& topic, Now now) {
  if (!topic::is_valid_name(topic)) return fail(Errc::invalid_argument, "invalid topic name: " + topic);
  if (context.control.messages().clean_retained(topic, now) == 0) return fail(Errc::not_found, "not_found");
  context.note_message_write();
  return {};
}

void clean_retained(Context& context, const std::string& filter,
                    const std::function<void(const Result<std::size_t>&)>& done) {
  // A slip such as `a/#/b` must not be taken for `a/#`.
  if (!topic::is_valid_filter(filter))
    return done(fail(Errc::invalid_argument, "Invalid topic filter: " + filter));
  node::RetainedAndDelayed& messages = context.control.messages();
  const auto count = std::make_shared<std::size_t>();
  const auto erase = [&messages, count](const mqtt::MessagePtr& message, Now now) {
    *count += messages.clean_retained(message->topic(), now);
    return message->topic().size();
  };
  context.note_message_write();
  run_writes(context, "retainer clean", writing_each(messages.retained_store().scan(filter), erase),
             [done, count] { done(*count); });
}

bool remove_delayed(Context& context, std::string_view id, Now now) {
  const bool found = context.control.messages().delayed().erase(id, now);
  if (found) context.note_message_write();
  return found;
}

}  // namespace meshmq::admin
