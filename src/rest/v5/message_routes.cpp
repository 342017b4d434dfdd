// /api/v5/mqtt/retainer and /mqtt/delayed.

#include "admin/context/rfc3339.hpp"
#include "admin/operations/messages.hpp"
#include "node/retained_and_delayed.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/routes.hpp"
#include "sasl/base64.hpp"
#include "topic/filter.hpp"

namespace meshmq::rest::v5 {

namespace {

Call::Members stored_message_members(const mqtt::Message& message) {
  return {{"topic", message.topic()},
          {"qos", static_cast<int>(message.qos())},
          {"publish_at", admin::format_rfc3339(message.created_at())},
          {"from_clientid", message.publisher()}};
}

void get_retained_messages(ApiServer& api, const Call& call) {
  const std::string filter(call.get("topic").empty() ? "#" : call.get("topic"));
  if (!topic::is_valid_filter(filter)) return bad_request(call, "topic must be a valid topic filter");
  answer_page(api, call, api.context().control.messages().retained_store().scan(filter),
              [](const mqtt::MessagePtr& message) { return Json::object(stored_message_members(*message)); });
}

void get_retained_message(ApiServer& api, const Call& call) {
  const std::string name(call.get("topic"));
  if (!topic::is_valid_name(name)) return bad_request(call, "topic must be a topic without wildcards");
  const auto found = api.context().control.messages().retained(name);
  if (found.empty()) return call.refuse(404, "NOT_FOUND", "this topic has no retained message");
  Call::Members members = stored_message_members(*found.front());
  members.emplace_back("payload", sasl::to_base64(found.front()->payload()));
  call.ok(Json::object(members));
}

void erase_retained_messages(ApiServer& api, const Call& call) {
  const std::string filter(call.get("topic"));
  admin::clean_retained(api.context(), filter.empty() ? "#" : filter,
                        [call, filter](const Result<std::size_t>& count) {
                          if (count && *count == 0 && !filter.empty())
                            return call.refuse(404, "NOT_FOUND", "no retained message matches");
                          answer_result(call, count);
                        });
}

Json delayed_object(WallMillis now, const node::DelayedMessage& waiting) {
  Call::Members members = stored_message_members(*waiting.message);
  members.insert(members.end(), {{"msgid", waiting.id},
                                 {"node", waiting.node},
                                 {"expected_at", admin::format_rfc3339(waiting.due)},
                                 {"delayed_interval", (waiting.due - waiting.message->created_at()) / 1000},
                                 {"delayed_remaining", (waiting.due - now) / 1000}});
  return Json::object(members);
}

void get_delayed_messages(ApiServer& api, const Call& call) {
  answer_page(api, call, api.context().control.messages().delayed().scan(),
              std::bind_front(delayed_object, call.now.wall));
}

void erase_delayed_message(ApiServer& api, const Call& call) {
  const bool found = admin::remove_delayed(api.context(), call.get("msgid"), call.now);
  found ? call.ok() : call.refuse(404, "MESSAGE_ID_NOT_FOUND", "there is no such delayed message");
}

constexpr Parameter retained_filters[] = {
    page_number, page_limit, {"topic", "string", "Filter by topic filter"}};

constexpr Endpoint message_route_rows[] = {
    {.method = "GET",
     .path = "/mqtt/retainer/messages",
     .name = "v5_list_retained",
     .help = "List retained messages, without payloads",
     .run = get_retained_messages,
     .data = "[V5Retained]",
     .query = retained_filters,
     .meta = Meta::more},
    {.method = "DELETE",
     .path = "/mqtt/retainer/messages",
     .name = "v5_clean_retained",
     .help = "Delete all retained messages that `#` matches",
     .run = erase_retained_messages},
    {.method = "GET",
     .path = "/mqtt/retainer/message/:topic",
     .name = "v5_show_retained",
     .help = "Get a retained message with its payload",
     .run = get_retained_message,
     .data = "V5Retained"},
    {.method = "DELETE",
     .path = "/mqtt/retainer/message/:topic",
     .name = "v5_delete_retained",
     .help = "Delete the retained messages that a topic filter matches",
     .run = erase_retained_messages},
    {.method = "GET",
     .path = "/mqtt/delayed/messages",
     .name = "v5_list_delayed",
     .help = "List delayed messages",
     .run = get_delayed_messages,
     .data = "[V5Delayed]",
     .query = page_only,
     .meta = Meta::more},
    {.method = "DELETE",
     .path = "/mqtt/delayed/messages/:node/:msgid",
     .name = "v5_delete_delayed",
     .help = "Delete a delayed message on all nodes",
     .run = erase_delayed_message},
};

}  // namespace

std::span<const Endpoint> message_routes() {
  return message_route_rows;
}

}  // namespace meshmq::rest::v5
