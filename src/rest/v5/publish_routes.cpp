// /api/v5/publish and /publish/bulk.

#include <algorithm>
#include <memory>
#include "admin/context/bulk_requests.hpp"
#include "admin/operations/messages.hpp"
#include "node/access/access_admin.hpp"
#include "node/contract/submissions.hpp"
#include "node/route_listing.hpp"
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

admin::Checked<mqtt::MessagePtr> read_message(ApiServer& api, const Call& call,
                                              const boost::json::value& value) {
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
      .correlation_data = properties.short_text("correlation_data"),
      .by_publisher_key = call.only_publishes};
  read_user_properties(properties, request);
  if (!body.good() || !properties.good())
    return fail(Errc::invalid_argument, (body.good() ? properties : body).problem());
  return admin::make_message(api.context().control, request, call.now);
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
  const auto message = read_message(api, call, *call.body);
  if (!message) return bad_request(call, message.error().message);
  submit_message(api, *message, call.now,
                 [call](unsigned code, const Json& result) { call.raw(result.text(), code); });
}

/// Checks all messages, and then publishes them in order.
class BulkPublish {
 public:
  BulkPublish(ApiServer& api, Call call) : api_(api), call_(std::move(call)) {}

  bool next(admin::BulkRequests& requests, Now now) {
    if (messages_.size() < call_.body->get_array().size()) return read_next();
    const std::size_t index = results_.size();
    if (index == messages_.size()) return false;
    results_.emplace_back();
    submit_message(api_, messages_[index], now,
                   [this, index, finished = requests.begin(messages_[index]->payload().size())](
                       unsigned code, const Json& result) {
                     results_[index] = result;
                     worst_ = std::max(worst_, code);
                     finished();
                   });
    return true;
  }

  void answer() const {
    error_.empty() ? call_.raw(Json::array(results_).text(), worst_) : bad_request(call_, error_);
  }

 private:
  bool read_next() {
    const auto message = read_message(api_, call_, call_.body->get_array()[messages_.size()]);
    if (!message) error_ = fmt::format("message {}: {}", messages_.size() + 1, message.error().message);
    if (message) messages_.push_back(*message);
    return message.has_value();
  }

  ApiServer& api_;
  const Call call_;
  std::vector<mqtt::MessagePtr> messages_;
  std::vector<Json> results_;
  std::string error_;
  unsigned worst_ = 200;
};

void post_publish_bulk(ApiServer& api, const Call& call) {
  if (!call.body->is_array() || call.body->get_array().empty())
    return bad_request(call, "the body must be a list of at least one message");
  const auto bulk = std::make_shared<BulkPublish>(api, call);
  admin::BulkRequests::run(api.context().control.jobs(), "bulk publish",
                           std::bind_front(&BulkPublish::next, bulk),
                           std::bind_front(&BulkPublish::answer, bulk), call.now);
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
