// Publishing, and subscribing for clients that are connected: one at a time or many.

#include <boost/json/serialize.hpp>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "admin/context/bulk_requests.hpp"
#include "admin/operations/messages.hpp"
#include "node/contract/submissions.hpp"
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

/// One message for one or more topics. All are checked first, and one refusal makes the whole item fail.
class PublishItem {
 public:
  PublishItem(ApiServer& api, const Call& call, Body body, Outcome& outcome)
      : control_(api.context().control),
        outcome_(outcome),
        topics_(topics_of(body)),
        payload_(payload_of(body)),
        request_{.publisher = body.short_text("clientid"),
                 .qos = static_cast<mqtt::QoS>(body.integer("qos", 0, 0, 2)),
                 .retain = body.boolean("retain", false),
                 .by_publisher_key = call.only_publishes} {
    if (topics_.empty()) body.fail(Code::bad_topic, "bad_topic");
    outcome_ = {body.code(), body.problem(), joined(topics_)};
  }

  bool next(admin::BulkRequests& requests, Now now) {
    if (checked_ < topics_.size()) return outcome_.code == Code::ok && message_for(checked_++, now);
    if (submitted_ == topics_.size()) return false;
    // The checks have run without the payload, which each of them would have copied.
    if (submitted_ == 0) request_.payload = std::move(payload_);
    if (const auto message = message_for(submitted_++, now))
      submit(message, requests.begin(request_.payload.size() + request_.publisher.str().size()), now);
    return true;
  }

 private:
  mqtt::MessagePtr message_for(std::size_t topic, Now now) {
    request_.topic = topics_[topic];
    const auto message = admin::make_message(control_, request_, now);
    if (message) return *message;
    const admin::FieldError& error = message.error();
    outcome_.code = error.field == "topic" ? Code::bad_topic : Code::bad_parameter;
    outcome_.message = error.field == "topic" && error.code == Errc::malformed ? "bad_topic" : error.message;
    return {};
  }

  void submit(const mqtt::MessagePtr& message, const admin::BulkRequests::Done& finished, Now now) {
    const auto committed = [&outcome = outcome_, finished](broker::PublishRefusal refusal, Now) {
      if (refusal != broker::PublishRefusal::none) {
        outcome.code = refusal == broker::PublishRefusal::invalid_delay ? Code::bad_topic : Code::unknown;
        outcome.message = to_string(refusal);
      }
      finished();
    };
    control_.submissions().submit(message, broker::Origin::api, committed, now);
  }

  node::Control& control_;
  Outcome& outcome_;
  const std::vector<std::string> topics_;
  std::string payload_;
  admin::MessageRequest request_;
  std::size_t checked_ = 0;
  std::size_t submitted_ = 0;
};

/// One or more filters of one client. All are checked first.
template <bool subscribes>
class SubscriptionItem {
 public:
  SubscriptionItem(ApiServer& api, const Call&, Body body, Outcome& outcome)
      : api_(api), outcome_(outcome), filters_(topics_of(body)) {
    std::string client_id = body.needed("clientid");
    qos_ = static_cast<mqtt::QoS>(body.integer("qos", 0, 0, 2));
    if (filters_.empty()) body.fail(Code::bad_topic, "bad_topic");
    outcome_ = {body.code(), body.problem(), joined(filters_), std::move(client_id)};
  }

  bool next(admin::BulkRequests& requests, Now now) {
    if (outcome_.code != Code::ok) return false;
    if (changes_.size() < filters_.size()) return check_next();
    change_subscriptions(api_, outcome_.client_id, std::move(changes_), now,
                         [&outcome = outcome_, finished = requests.begin()](const Report& report) {
                           outcome.code = report.code;
                           outcome.message = report.message;
                           finished();
                         });
    return false;
  }

 private:
  bool check_next() {
    changes_.push_back({.subscribe = subscribes, .filter = filters_[changes_.size()], .qos = qos_});
    if (changes_.back().check()) return true;
    outcome_.code = Code::bad_topic;
    outcome_.message = "bad_topic";
    return false;
  }

  ApiServer& api_;
  Outcome& outcome_;
  const std::vector<std::string> filters_;
  mqtt::QoS qos_{};
  std::vector<admin::SubscriptionChange> changes_;
};

// ---------------------------------------------------------------- one, many

/// Requests in flight refer to their element, which a deque never moves.
using Outcomes = std::shared_ptr<std::deque<Outcome>>;

/// Starts the items in order, and passes their outcomes to `answer`.
template <class Item>
void run_items(ApiServer& api, const Call& call, std::span<const boost::json::value> items,
               const std::function<void(const Outcomes&)>& answer) {
  const auto outcomes = std::make_shared<std::deque<Outcome>>();
  const auto item = std::make_shared<std::optional<Item>>();
  const auto next = [=, &api](admin::BulkRequests& requests, Now now) {
    if (*item && (*item)->next(requests, now)) return true;
    const std::size_t index = outcomes->size();
    if (index == items.size()) return false;
    item->emplace(api, call, Body(&items[index]), outcomes->emplace_back());
    return true;
  };
  admin::BulkRequests::run(api.context().control.jobs(), "API batch", next, std::bind_front(answer, outcomes),
                           call.now);
}

template <class Item>
void one(ApiServer& api, const Call& call) {
  run_items<Item>(api, call, {call.body.get(), 1}, [call](const Outcomes& outcomes) {
    const Outcome& outcome = outcomes->front();
    outcome.code == Code::ok ? call.ok() : call.fail(outcome.code, outcome.message);
  });
}

template <class Item>
void many(ApiServer& api, const Call& call) {
  const auto* items = call.body->if_array();
  if (items == nullptr) return call.fail(Code::bad_parameter, "the body must be a list");
  run_items<Item>(api, call, {items->data(), items->size()}, [&api, call](const Outcomes& outcomes) {
    answer_in_background(api, call, outcomes->size(), [outcomes](const Call& detached) {
      detached.ok(Json::array(*outcomes, std::mem_fn(&Outcome::json)));
    });
  });
}

constexpr Endpoint publish_rows[] = {
    {.method = "POST",
     .path = "/mqtt/publish",
     .name = "mqtt_publish",
     .help = "Publish a message to the cluster",
     .run = one<PublishItem>,
     .body = "Publish",
     .audited = false,
     .open_to_publishers = true},
    {.method = "POST",
     .path = "/mqtt/subscribe",
     .name = "mqtt_subscribe",
     .help = "Subscribe on behalf of a client connected to any node",
     .run = one<SubscriptionItem<true>>,
     .body = "Subscribe"},
    {.method = "POST",
     .path = "/mqtt/unsubscribe",
     .name = "mqtt_unsubscribe",
     .help = "Unsubscribe on behalf of a connected client",
     .run = one<SubscriptionItem<false>>,
     .body = "Unsubscribe"},
    {.method = "POST",
     .path = "/mqtt/publish_batch",
     .name = "mqtt_publish_batch",
     .help = "Publish a batch of messages",
     .run = many<PublishItem>,
     .data = "[Outcome]",
     .body = "[Publish]",
     .audited = false,
     .open_to_publishers = true},
    {.method = "POST",
     .path = "/mqtt/subscribe_batch",
     .name = "mqtt_subscribe_batch",
     .help = "Add a batch of subscriptions",
     .run = many<SubscriptionItem<true>>,
     .data = "[Outcome]",
     .body = "[Subscribe]"},
    {.method = "POST",
     .path = "/mqtt/unsubscribe_batch",
     .name = "mqtt_unsubscribe_batch",
     .help = "Remove a batch of subscriptions",
     .run = many<SubscriptionItem<false>>,
     .data = "[Outcome]",
     .body = "[Unsubscribe]"},
};

}  // namespace

std::span<const Endpoint> publish_endpoints() {
  return publish_rows;
}

}  // namespace meshmq::rest
