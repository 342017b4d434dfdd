// /api/v5/publish and /publish/bulk.

#include <algorithm>
#include <memory>
#include "admin/operations/messages.hpp"
#include "node/access/access_admin.hpp"
#include "rest/contract/body.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/routes.hpp"
#include "sasl/base64.hpp"

namespace meshmq::rest::v5 {

namespace {

void reject(Body& body, std::string_view name, std::string_view expected) {
  body.fail(Code::bad_parameter, fmt::format("{} must be {}", name, expected));
}

void read_user_properties(Body& properties, admin::MessageRequest& request) {
  const boost::json::value* pairs = properties.find("user_properties");
  if (pairs == nullptr) return;
  if (!pairs->is_object()) return reject(properties, "user_properties", "an object");
  for (const auto& pair : pairs->get_object()) {
    const boost::json::string* value = pair.value().if_string();
    if (value == nullptr) return reject(properties, "user_properties", "strings");
    request.user_properties.emplace_back(
        properties.value_of(ShortString::of(std::string(pair.key()), "a name in user_properties")),
        properties.value_of(ShortString::of(std::string(*value), "a value in user_properties")));
  }
}

std::string decoded_payload(Body& body) {
  if (!body.has("payload")) reject(body, "payload", "given");
  const std::string encoding = body.text("payload_encoding");
  if (encoding.empty() || encoding == "plain") return body.text("payload");
  if (encoding != "base64") reject(body, "payload_encoding", "plain or base64");
  const auto bytes = sasl::from_base64(body.text("payload"));
  if (!bytes) reject(body, "payload", "valid base64");
  return bytes.value_or(std::string());
}

admin::Checked<mqtt::MessagePtr> read_message(ApiServer& api, const boost::json::value& value, Now now) {
  Body body(&value);
  const boost::json::value none(boost::json::object_kind);
  if (body.has("properties") && !body.find("properties")->is_object())
    reject(body, "properties", "an object");
  Body properties(body.has("properties") ? body.find("properties") : &none);
  constexpr std::int64_t never = mqtt::Message::no_expiry;
  admin::MessageRequest request{
      .topic = body.needed("topic"),
      .payload = decoded_payload(body),
      .publisher = body.short_text("clientid"),
      .qos = static_cast<mqtt::QoS>(body.integer("qos", 0, 0, 2)),
      .retain = body.boolean("retain", false),
      .expiry_s = static_cast<std::uint32_t>(properties.integer("message_expiry_interval", never, 0, never)),
      .payload_is_text = properties.integer("payload_format_indicator", 0, 0, 1) == 1,
      .content_type = properties.short_text("content_type"),
      .response_topic = properties.short_text("response_topic"),
      .correlation_data = properties.short_text("correlation_data")};
  read_user_properties(properties, request);
  if (!body.good() || !properties.good())
    return fail(Errc::invalid_argument, (body.good() ? properties : body).problem());
  return admin::make_message(api.context().control, request, now);
}

Json publish_reason(mqtt::ReasonCode reason, std::string_view message) {
  return Json::object({{"reason_code", static_cast<int>(reason)}, {"message", message}});
}

/// Calls `done` with the status and the result when a client would get its PUBACK.
void submit_message(ApiServer& api, const mqtt::MessagePtr& message, Now now,
                    const std::function<void(unsigned, const Json&)>& done) {
  node::Control& control = api.context().control;
  const bool has_subscribers = control.listing().has_route(message->topic());
  const auto committed = [&control, has_subscribers, done](broker::PublishRefusal refusal, Now) {
    if (refusal != broker::PublishRefusal::none)
      return done(503, publish_reason(mqtt::ReasonCode::quota_exceeded, to_string(refusal)));
    if (!has_subscribers)
      return done(202, publish_reason(mqtt::ReasonCode::no_matching_subscribers, "no_matching_subscribers"));
    std::string id;
    for (const char byte : control.access().salt())
      id += fmt::format("{:02X}", static_cast<unsigned char>(byte));
    done(200, Json::object({{"id", id}}));
  };
  control.submissions().submit(message, broker::Origin::api, committed, now);
}

void post_publish(ApiServer& api, const Call& call) {
  const auto message = read_message(api, *call.body, call.now);
  if (!message) return bad_request(call, message.error().message);
  submit_message(api, *message, call.now,
                 [call](unsigned code, const Json& result) { call.raw(result.text(), code); });
}

void post_publish_bulk(ApiServer& api, const Call& call) {
  if (!call.body->is_array() || call.body->get_array().empty())
    return bad_request(call, "the body must be a list of at least one message");
  std::vector<mqtt::MessagePtr> messages;
  for (const boost::json::value& item : call.body->get_array()) {
    const auto message = read_message(api, item, call.now);
    if (!message)
      return bad_request(call, fmt::format("message {}: {}", messages.size() + 1, message.error().message));
    messages.push_back(*message);
  }
  struct Bulk {
    Call call;
    std::vector<Json> results;
    std::size_t finished = 0;
    unsigned worst = 200;
  };
  const auto bulk = std::make_shared<Bulk>(Bulk{call, std::vector<Json>(messages.size())});
  for (std::size_t i = 0; i < messages.size(); ++i) {
    submit_message(api, messages[i], call.now, [bulk, i](unsigned code, const Json& result) {
      bulk->results[i] = result;
      bulk->worst = std::max(bulk->worst, code);
      if (++bulk->finished == bulk->results.size())
        bulk->call.raw(Json::array(bulk->results).text(), bulk->worst);
    });
  }
}

constexpr unsigned publish_statuses[] = {202, 503};

constexpr Endpoint publish_route_rows[] = {
    {.method = "POST",
     .path = "/publish",
     .name = "v5_publish",
     .help = "Publish a message: status 202 if it has no subscribers, 503 if it is refused",
     .run = post_publish,
     .data = "V5Published",
     .body = "V5Message",
     .other_statuses = publish_statuses,
     .audited = false,
     .open_to_publishers = true},
    {.method = "POST",
     .path = "/publish/bulk",
     .name = "v5_publish_bulk",
     .help = "Publish messages in order, or none if one is invalid; returns their highest status",
     .run = post_publish_bulk,
     .data = "[V5Published]",
     .body = "[V5Message]",
     .other_statuses = publish_statuses,
     .audited = false,
     .open_to_publishers = true},
};

}  // namespace

std::span<const Endpoint> publish_routes() {
  return publish_route_rows;
}

}  // namespace meshmq::rest::v5
