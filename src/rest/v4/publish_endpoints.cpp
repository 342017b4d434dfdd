// Publishing, and subscribing for clients that are connected: one at a time or many.

#include <boost/json/serialize.hpp>
#include <memory>
#include <utility>
#include <vector>

#include "broker/contract/topic_check.hpp"
#include "mqtt/message.hpp"
#include "node/access/access_admin.hpp"
#include "rest/contract/body.hpp"
#include "rest/server/api_server.hpp"
#include "sasl/base64.hpp"
#include "topic/filter.hpp"
#include "topic/shared_filter.hpp"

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

void publish_one(ApiServer& api, const boost::json::value* value, Now now, const Finished& finished) {
  Body body(value);
  const std::vector<std::string> topics = topics_of(body);
  const std::string payload = payload_of(body);
  const std::string client_id = body.text("clientid");
  const auto qos = body.integer("qos", 0, 0, 2);
  const bool retain = body.boolean("retain", false);
  bool valid = !topics.empty();
  for (const std::string& topic : topics) valid = valid && topic::is_valid_name(topic);
  if (!valid) body.fail(Code::bad_topic, "bad_topic");
  for (const std::string& topic : topics) {
    const std::string_view fault = broker::topic_fault(api.context().control.access().config().broker, topic);
    if (valid && !fault.empty()) body.fail(Code::bad_topic, std::string(fault));
  }
  if (client_id.size() > 0xFFFF) body.fail(Code::bad_parameter, "clientid must be at most 65535 bytes long");
  if (!body.good()) return finished(outcome_of(body, joined(topics), {}));
  const auto answer = answer_when_committed(topics, finished);
  for (const std::string& topic : topics) {
    const mqtt::MessagePtr message = mqtt::Message::make({.topic = topic,
                                                          .payload = payload,
                                                          .publisher = client_id,
                                                          .qos = static_cast<mqtt::QoS>(qos),
                                                          .retain = retain,
                                                          .created_at = now.wall});
    api.context().control.submissions().submit(message, broker::Origin::api, answer, now);
  }
}

/// The node where the client is connected does it.
void change_one(ApiServer& api, const std::string& verb, Outcome so_far, Params params, Now now,
                const Finished& finished) {
  api.ask_all({verb, std::move(params)}, now,
              [finished, so_far = std::move(so_far)](const Gathered& gathered) mutable {
                const Report* failed = gathered.failure();
                bool found = false;
                for (const auto& [node, report] : gathered.reports) found = found || !report.rows.empty();
                if (failed != nullptr) {
                  so_far.code = failed->code;
                  so_far.message = failed->message;
                } else if (!found) {
                  so_far.code = Code::not_online;
                  so_far.message = "channel_not_found";
                }
                finished(std::move(so_far));
              });
}

/// One filter behind the other; the first failure ends it.
void change_next(ApiServer& api, const std::string& verb, std::vector<std::string> topics, Outcome so_far,
                 const std::string& qos, Now now, const Finished& finished) {
  if (topics.empty() || so_far.code != Code::ok) return finished(std::move(so_far));
  Params params = {{"clientid", so_far.client_id}, {"topic", topics.front()}, {"qos", qos}};
  topics.erase(topics.begin());
  change_one(api, verb, std::move(so_far), std::move(params), now,
             [&api, verb, topics, qos, now, finished](Outcome outcome) {
               change_next(api, verb, topics, std::move(outcome), qos, now, finished);
             });
}

void change(ApiServer& api, const std::string& verb, const boost::json::value* value, Now now,
            const Finished& finished) {
  Body body(value);
  const std::vector<std::string> topics = topics_of(body);
  const std::string client_id = body.needed("clientid");
  const auto qos = body.integer("qos", 0, 0, 2);
  bool valid = !topics.empty();
  for (const std::string& topic : topics)
    valid = valid && (topic::is_shared(topic) ? topic::parse_shared(topic).has_value()
                                              : topic::is_valid_filter(topic));
  if (!valid) body.fail(Code::bad_topic, "bad_topic");
  change_next(api, verb, topics, outcome_of(body, joined(topics), client_id), std::to_string(qos), now,
              finished);
}

void subscribe_one(ApiServer& api, const boost::json::value* value, Now now, const Finished& finished) {
  change(api, "subscribe", value, now, finished);
}
void unsubscribe_one(ApiServer& api, const boost::json::value* value, Now now, const Finished& finished) {
  change(api, "unsubscribe", value, now, finished);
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
     .body = "Publish"},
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
     .body = "[Publish]"},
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
