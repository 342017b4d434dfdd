// Messages that wait: retained ones for subscribers, delayed ones for their time. Every node has all of them.

#include "admin/context/formats.hpp"
#include "admin/operations/messages.hpp"
#include "node/retained_and_delayed.hpp"
#include "rest/server/api_server.hpp"
#include "rest/server/paging.hpp"
#include "sasl/base64.hpp"
#include "topic/filter.hpp"

namespace meshmq::rest {

namespace {

constexpr std::size_t retained_preview_bytes = 128;

Call::Members members_of(const mqtt::Message& message) {
  return {{"topic", message.topic()},
          {"qos", static_cast<int>(message.qos())},
          {"from_clientid", message.publisher()},
          {"payload_size", message.payload().size()}};
}

Json retained_row(const mqtt::Message& message, std::size_t payload_bytes) {
  Call::Members row = members_of(message);
  row.emplace_back("publish_at", admin::format_datetime(message.created_at()));
  if (payload_bytes > 0)
    row.emplace_back("payload", sasl::to_base64(message.payload().substr(0, payload_bytes)));
  return Json::object(row);
}

void list_retained(ApiServer& api, const Call& call) {
  const std::string filter(call.get("topic").empty() ? "#" : call.get("topic"));
  if (!topic::is_valid_filter(filter)) return call.fail(Code::bad_topic, "bad_topic");
  const std::size_t bytes = call.get("preview") == "true" ? retained_preview_bytes : 0;
  answer_page(api, call, api.context().control.messages().retained_store().scan(filter),
              [bytes](const mqtt::MessagePtr& message) { return retained_row(*message, bytes); });
}

void show_retained(ApiServer& api, const Call& call) {
  const std::string name(call.get("topic"));
  if (!topic::is_valid_name(name)) return call.fail(Code::bad_topic, "bad_topic");
  const auto found = api.context().control.messages().retained(name);
  if (found.empty()) return call.fail(Code::unknown, "not_found");
  call.ok(retained_row(*found.front(), SIZE_MAX));
}

void delete_retained(ApiServer& api, const Call& call) {
  const auto removed = admin::remove_retained(api.context(), std::string(call.get("topic")), call.now);
  if (removed) return call.ok();
  removed.error().code == Errc::not_found ? call.fail(Code::unknown, "not_found")
                                          : call.fail(Code::bad_topic, "bad_topic");
}

Json delayed_row(const node::DelayedMessage& waiting) {
  Call::Members row = members_of(*waiting.message);
  row.emplace_back("id", waiting.id);
  row.emplace_back("node", waiting.node);
  row.emplace_back("expected_at", admin::format_datetime(waiting.due));
  return Json::object(row);
}

void list_delayed(ApiServer& api, const Call& call) {
  answer_page(api, call, api.context().control.messages().delayed().scan(), delayed_row);
}

void delete_delayed(ApiServer& api, const Call& call) {
  const bool found = admin::remove_delayed(api.context(), call.get("id"), call.now);
  found ? call.ok() : call.fail(Code::unknown, "not_found");
}

constexpr Parameter retained_parameters[] = {
    page_parameters[0],
    page_parameters[1],
    {"topic", "string", "Filter by topic filter"},
    {"preview", "boolean", "Include the first 128 bytes of each payload"}};

constexpr Endpoint retained_rows[] = {
    {.method = "GET",
     .path = "/retained",
     .name = "list_retained",
     .help = "List retained messages",
     .run = list_retained,
     .data = "[RetainedMessage]",
     .query = retained_parameters,
     .meta = Meta::page},
    {.method = "GET",
     .path = "/retained/:topic",
     .name = "lookup_retained",
     .help = "Get a retained message with its payload",
     .run = show_retained,
     .data = "RetainedMessage"},
    {.method = "DELETE",
     .path = "/retained/:topic",
     .name = "delete_retained",
     .help = "Delete a retained message on all nodes",
     .run = delete_retained},
    {.method = "GET",
     .path = "/delayed",
     .name = "list_delayed",
     .help = "List delayed messages",
     .run = list_delayed,
     .data = "[DelayedMessage]",
     .query = page_parameters,
     .meta = Meta::page},
    {.method = "DELETE",
     .path = "/delayed/:id",
     .name = "delete_delayed",
     .help = "Delete a delayed message on all nodes",
     .run = delete_delayed},
};

}  // namespace

std::span<const Endpoint> retained_endpoints() {
  return retained_rows;
}

}  // namespace meshmq::rest
