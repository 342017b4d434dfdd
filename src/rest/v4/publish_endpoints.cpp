// Publishing, and subscribing for clients that are connected: one at a time or many.

#include <boost/json/serialize.hpp>
#include <memory>
#include <utility>
#include <vector>

#include "admin/operations/messages.hpp"
#include "rest/contract/body.hpp"
#include "rest/server/api_server.hpp"
#include "rest/v4/subscription_changes.hpp"
#include "sasl/base64.hpp"

namespace meshmq::rest {

namespace {

/// What one item of a request came to.
struct Outcome {
  Code code = Code::ok;
  std::string message{};
  std::string topic{};
  std::string client_id{};

  /// As lists of outcomes have it.
  Json json() const {
    Call::Members members = {{"code", static_cast<int>(code)}, {"topic", topic}};
    if (!client_id.empty()) members.emplace_back("clientid", client_id);
    if (!message.empty()) members.emplace_back("message", message);
    return Json::object(members);
  }
};
using Finished = std::function<void(Outcome)>;
using Act = void (*)(ApiServer&, const boost::json::value*, Now, const Finished&);

/// `topic`, or `topics` with commas.
std::vector<std::string> topics_of(Body& body) {
  std::string text = body.text("topics");
  if (text.empty()) {
    std::string topic = body.text("topic");
    return topic.empty() ? std::vector<std::string>() : std::vector{std::move(topic)};
  }
  std::vector<std::string> topics;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    if (end > begin) topics.push_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  return topics;
}

std::string joined(const std::vector<std::string>& topics) {
  std::string text;
  for (const std::string& topic : topics) text.append(text.empty() ? "" : ",").append(topic);
  return text;
}

/// Text as it is or behind base64; any other JSON as it is written.
std::string payload_of(Body& body) {
  const boost::json::value* value = body.find("payload");
  if (value == nullptr) return {};
  if (!value->is_string()) return boost::json::serialize(*value);
  std::string text(value->get_string());
  const std::string encoding = body.text("encoding");
  if (encoding.empty() || encoding == "plain") return text;
  auto bytes = encoding == "base64" ? sasl::from_base64(text) : std::nullopt;
  if (!bytes) body.fail(Code::bad_parameter, "payload is not valid " + encoding);
  return bytes.value_or(std::string());
}

Outcome outcome_of(const Body& body, std::string topic, std::string client_id) {
  return {body.code(), body.problem(), std::move(topic), std::move(client_id)};
}

/// To be called once for each topic. One refusal makes the whole item fail.
node::Submissions::Done answer_when_committed(const std::vector<std::string>& topics,
                                              const Finished& finished) {
  struct Progress {
    Outcome outcome;
    std::size_t missing;
  };
  const auto progress = std::make_shared<Progress>(Progress{{.topic = joined(topics)}, topics.size()});
  return [progress, finished](broker::PublishRefusal refusal, Now) {
    if (refusal != broker::PublishRefusal::none) {
      progress->outcome.code =
          refusal == broker::PublishRefusal::invalid_delay ? Code::bad_topic : Code::unknown;
      progress->outcome.message = to_string(refusal);
    }
    if (--progress->missing == 0) finished(std::move(progress->outcome));
  };
}

void fail_publish(Body& body, const admin::FieldError& error) {
  if (error.field != "topic") return body.fail(Code::bad_parameter, error.message);
  body.fail(Code::bad_topic, error.code == Errc::malformed ? "bad_topic" : error.message);
}

void publish_one(ApiServer& api, const boost::json::value* value, Now now, const Finished& finished) {
  Body body(value);
  const std::vector<std::string> topics = topics_of(body);
  admin::MessageRequest request{.payload = payload_of(body),
                                .publisher = body.short_text("clientid"),
                                .qos = static_cast<mqtt::QoS>(body.integer("qos", 0, 0, 2)),
                                .retain = body.boolean("retain", false)};
  if (topics.empty()) body.fail(Code::bad_topic, "bad_topic");
  std::vector<mqtt::MessagePtr> messages;
  for (const std::string& topic : topics) {
    request.topic = topic;
    const auto message = admin::make_message(api.context().control, request, now);
    message ? messages.push_back(*message) : fail_publish(body, message.error());
  }
  if (!body.good()) return finished(outcome_of(body, joined(topics), {}));
  const auto answer = answer_when_committed(topics, finished);
  for (const mqtt::MessagePtr& message : messages)
    api.context().control.submissions().submit(message, broker::Origin::api, answer, now);
}

void change(ApiServer& api, bool subscribes, const boost::json::value* value, Now now,
            const Finished& finished) {
  Body body(value);
  const std::vector<std::string> topics = topics_of(body);
  const std::string client_id = body.needed("clientid");
  const auto qos = static_cast<mqtt::QoS>(body.integer("qos", 0, 0, 2));
  if (topics.empty()) body.fail(Code::bad_topic, "bad_topic");
  std::vector<admin::SubscriptionChange> changes;
  for (const std::string& topic : topics) {
    changes.push_back({subscribes, client_id, topic, qos});
    if (!changes.back().check()) body.fail(Code::bad_topic, "bad_topic");
  }
  if (!body.good()) return finished(outcome_of(body, joined(topics), client_id));
  change_subscriptions(api, std::move(changes), now,
                       [finished, all = joined(topics), client_id](const Report& report) {
                         finished({report.code, report.message, all, client_id});
                       });
}

void subscribe_one(ApiServer& api, const boost::json::value* value, Now now, const Finished& finished) {
  change(api, /*subscribes=*/true, value, now, finished);
}
void unsubscribe_one(ApiServer& api, const boost::json::value* value, Now now, const Finished& finished) {
  change(api, /*subscribes=*/false, value, now, finished);
}

// ---------------------------------------------------------------- one, many

template <Act act>
void one(ApiServer& api, const Call& call) {
  act(api, call.body.get(), call.now, [call](const Outcome& outcome) {
    outcome.code == Code::ok ? call.ok() : call.fail(outcome.code, outcome.message);
  });
}

template <Act act>
void many(ApiServer& api, const Call& call) {
  const auto* items = call.body->if_array();
  if (items == nullptr) return call.fail(Code::bad_parameter, "the body must be a list");
  if (items->empty()) return call.ok(Json::array({}));
  struct Batch {
    std::vector<Json> outcomes;
    std::size_t missing;
  };
  const auto batch = std::make_shared<Batch>(Batch{std::vector<Json>(items->size()), items->size()});
  for (std::size_t i = 0; i < items->size(); ++i) {
    act(api, &(*items)[i], call.now, [call, batch, i](const Outcome& outcome) {
      batch->outcomes[i] = outcome.json();
      if (--batch->missing == 0) call.ok(Json::array(batch->outcomes));
    });
  }
}

constexpr Endpoint publish_rows[] = {
    {.method = "POST",
     .path = "/mqtt/publish",
     .name = "mqtt_publish",
     .help = "Publish a message to the cluster",
     .run = one<publish_one>,
     .body = "Publish",
     .audited = false,
     .open_to_publishers = true},
    {.method = "POST",
     .path = "/mqtt/subscribe",
     .name = "mqtt_subscribe",
     .help = "Subscribe on behalf of a client connected to any node",
     .run = one<subscribe_one>,
     .body = "Subscribe"},
    {.method = "POST",
     .path = "/mqtt/unsubscribe",
     .name = "mqtt_unsubscribe",
     .help = "Unsubscribe on behalf of a connected client",
     .run = one<unsubscribe_one>,
     .body = "Unsubscribe"},
    {.method = "POST",
     .path = "/mqtt/publish_batch",
     .name = "mqtt_publish_batch",
     .help = "Publish a batch of messages",
     .run = many<publish_one>,
     .data = "[Outcome]",
     .body = "[Publish]",
     .audited = false,
     .open_to_publishers = true},
    {.method = "POST",
     .path = "/mqtt/subscribe_batch",
     .name = "mqtt_subscribe_batch",
     .help = "Add a batch of subscriptions",
     .run = many<subscribe_one>,
     .data = "[Outcome]",
     .body = "[Subscribe]"},
    {.method = "POST",
     .path = "/mqtt/unsubscribe_batch",
     .name = "mqtt_unsubscribe_batch",
     .help = "Remove a batch of subscriptions",
     .run = many<unsubscribe_one>,
     .data = "[Outcome]",
     .body = "[Unsubscribe]"},
};

}  // namespace

std::span<const Endpoint> publish_endpoints() {
  return publish_rows;
}

}  // namespace meshmq::rest
