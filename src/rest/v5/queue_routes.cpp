// The declarations of queues and streams as in EMQX 6, their messages, and the backlogs of sessions.

#include "admin/queues/backlogs.hpp"
#include "admin/queues/views.hpp"
#include "admin/streams/reading.hpp"
#include "rest/v4/rule_calls.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/routes.hpp"

namespace meshmq::rest::v5 {

namespace {

constexpr Parameter queue_pages[] = {page_number, page_limit};
constexpr Parameter backlog_pages[] = {page_number,
                                       {"limit", "integer", "Messages per page: 10, or up to 500"}};
constexpr Parameter backlog_letter[] = {
    {.name = "id", .type = "string", .help = "Only the dead letter with this ID", .narrows = true}};
constexpr Parameter stream_range[] = {
    {"topic", "string", "A topic or filter within that of the stream"},
    {"since", "string",
     "Unix microseconds, a duration such as `-1h`, or an RFC 3339 time; `earliest` if absent"},
    {"until", "string", "The same for the end, inclusive; `latest` if absent"},
    {"limit", "integer", "Messages per page: 1000, or up to 10000"}};

using DeclarationsOf = const admin::DeclarationOperations&;

void refuse_queue_call(DeclarationsOf kind, const Call& call, const Error& error) {
  const char* too_many = kind.noun == "queue" ? "MAX_QUEUE_COUNT_REACHED" : "MAX_STREAM_COUNT_REACHED";
  if (error.code == Errc::already_exists) return call.refuse(400, "ALREADY_EXISTS", error.message);
  if (error.code == Errc::limit_exceeded) return call.refuse(400, too_many, error.message);
  if (error.code == Errc::unreachable || error.code == Errc::timed_out || error.code == Errc::unsupported)
    return call.refuse(503, "SERVICE_UNAVAILABLE", error.message);
  refuse_with(call, error);
}

Json queue_json(const json::Value& value) {
  return Json::raw(json::to_json(value));
}

admin::QueueDone queue_response(DeclarationsOf kind, const Call& call) {
  return [&kind, call](const Result<json::Value>& result) {
    result ? call.ok(queue_json(*result)) : refuse_queue_call(kind, call, result.error());
  };
}

template <DeclarationsOf kind>
void list_declarations(ApiServer& api, const Call& call) {
  kind.list(api.context(), call.now, [&api, call](const Result<json::Value>& all) {
    answer_page(api, call, cursor_over(std::vector(all->items().begin(), all->items().end())), queue_json);
  });
}

template <DeclarationsOf kind>
void post_declaration(ApiServer& api, const Call& call) {
  if (const auto body = request_object(call))
    kind.create(api.context(), admin::queue_fields(*body), call.now, queue_response(kind, call));
}

template <DeclarationsOf kind>
void get_declaration(ApiServer& api, const Call& call) {
  kind.show(api.context(), std::string(call.get("name")), call.now, queue_response(kind, call));
}

template <DeclarationsOf kind>
void put_declaration(ApiServer& api, const Call& call) {
  if (const auto body = request_object(call))
    kind.update(api.context(), std::string(call.get("name")), admin::queue_fields(*body), call.now,
                queue_response(kind, call));
}

template <DeclarationsOf kind>
void erase_declaration(ApiServer& api, const Call& call) {
  const Result<void> deleted = kind.remove(api.context(), std::string(call.get("name")), call.now);
  deleted ? call.ok() : refuse_queue_call(kind, call, deleted.error());
}

void get_stream_messages(ApiServer& api, const Call& call) {
  const admin::StreamRange range{call.get("name"), call.get("topic"), call.get("since"), call.get("until"),
                                 call.get("limit")};
  admin::read_stream(api.context(), range, call.now, [call](const Result<broker::StreamExcerpt>& excerpt) {
    if (!excerpt) return refuse_queue_call(admin::stream_operations, call, excerpt.error());
    const auto view = [](const broker::StreamMessage& one) {
      return queue_json(admin::stream_message_view(one));
    };
    call.ok(Json::object({{"data", Json::array(excerpt->messages, view)},
                          {"next", excerpt->next},
                          {"hasnext", excerpt->has_more}}));
  });
}

template <broker::BacklogAction Action, admin::BacklogOf Kind = admin::BacklogOf::queue>
void backlog_route(ApiServer& api, const Call& call) {
  if (call.params.contains("id") && call.get("id").empty()) return bad_request(call, "id: must not be empty");
  const std::string words[] = {std::string(call.get(Kind == admin::BacklogOf::session ? "clientid" : "name")),
                               std::string(call.get(Action == broker::BacklogAction::peek ? "limit" : "id")),
                               std::string(call.get("page"))};
  admin::ask_backlog(api.context(), admin::backlog_call(Action, Kind, words), call.now,
                     queue_response(admin::queue_operations, call));
}

constexpr Endpoint queue_route_rows[] = {
    {.method = "GET",
     .path = "/queues",
     .name = "v5_list_queues",
     .help = "List queues",
     .run = list_declarations<admin::queue_operations>,
     .data = "[V5Queue]",
     .query = queue_pages,
     .meta = Meta::more},
    {.method = "POST",
     .path = "/queues",
     .name = "v5_create_queue",
     .help = "Declare a queue",
     .run = post_declaration<admin::queue_operations>,
     .data = "V5Queue",
     .body = "V5Queue"},
    {.method = "GET",
     .path = "/queue/:name",
     .name = "v5_get_queue",
     .help = "Show a queue",
     .run = get_declaration<admin::queue_operations>,
     .data = "V5Queue"},
    {.method = "PUT",
     .path = "/queue/:name",
     .name = "v5_update_queue",
     .help = "Change settings of a queue",
     .run = put_declaration<admin::queue_operations>,
     .data = "V5Queue",
     .body = "V5Queue"},
    {.method = "DELETE",
     .path = "/queue/:name",
     .name = "v5_delete_queue",
     .help = "Delete a queue, its messages and its dead letters",
     .run = erase_declaration<admin::queue_operations>},
    {.method = "GET",
     .path = "/queue/:name/messages",
     .name = "v5_peek_queue",
     .help = "List the messages of a queue",
     .run = backlog_route<broker::BacklogAction::peek>,
     .data = "V5Backlog",
     .query = backlog_pages,
     .credentials = Credentials::administrator},
    {.method = "DELETE",
     .path = "/queue/:name/messages",
     .name = "v5_purge_queue",
     .help = "Discard the waiting messages of a queue",
     .run = backlog_route<broker::BacklogAction::purge>,
     .data = "V5Backlog",
     .query = backlog_letter},
    {.method = "POST",
     .path = "/queue/:name/requeue",
     .name = "v5_requeue_dead_letters",
     .help = "Return the dead letters of a queue to it",
     .run = backlog_route<broker::BacklogAction::requeue>,
     .data = "V5Backlog",
     .query = backlog_letter},
    {.method = "GET",
     .path = "/clients/:clientid/messages",
     .name = "v5_peek_session",
     .help = "List the messages that wait for a client",
     .run = backlog_route<broker::BacklogAction::peek, admin::BacklogOf::session>,
     .data = "V5Backlog",
     .query = backlog_pages,
     .credentials = Credentials::administrator},
};

constexpr Endpoint stream_route_rows[] = {
    {.method = "GET",
     .path = "/streams",
     .name = "v5_list_streams",
     .help = "List streams",
     .run = list_declarations<admin::stream_operations>,
     .data = "[V5Stream]",
     .query = queue_pages,
     .meta = Meta::more},
    {.method = "POST",
     .path = "/streams",
     .name = "v5_create_stream",
     .help = "Declare a stream",
     .run = post_declaration<admin::stream_operations>,
     .data = "V5Stream",
     .body = "V5Stream"},
    {.method = "GET",
     .path = "/stream/:name",
     .name = "v5_get_stream",
     .help = "Show a stream",
     .run = get_declaration<admin::stream_operations>,
     .data = "V5Stream"},
    {.method = "PUT",
     .path = "/stream/:name",
     .name = "v5_update_stream",
     .help = "Change settings of a stream",
     .run = put_declaration<admin::stream_operations>,
     .data = "V5Stream",
     .body = "V5Stream"},
    {.method = "DELETE",
     .path = "/stream/:name",
     .name = "v5_delete_stream",
     .help = "Delete a stream and its messages",
     .run = erase_declaration<admin::stream_operations>},
    {.method = "GET",
     .path = "/stream/:name/messages",
     .name = "v5_read_stream",
     .help = "Read the messages of a stream",
     .run = get_stream_messages,
     .data = "V5StreamPage",
     .query = stream_range,
     .credentials = Credentials::administrator},
};

}  // namespace

std::span<const Endpoint> queue_routes() {
  return queue_route_rows;
}

std::span<const Endpoint> stream_routes() {
  return stream_route_rows;
}

}  // namespace meshmq::rest::v5
