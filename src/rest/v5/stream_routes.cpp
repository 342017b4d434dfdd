// /api/v5/streams and /api/v5/stream as in EMQX 6, and the messages of a stream.

#include "admin/queues/views.hpp"
#include "admin/streams/reading.hpp"
#include "rest/v4/rule_calls.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/routes.hpp"

namespace meshmq::rest::v5 {

namespace {

constexpr Parameter stream_pages[] = {page_number, page_limit};
constexpr Parameter stream_range[] = {
    {"topic", "string", "A topic or filter within that of the stream"},
    {"since", "string",
     "Unix microseconds, a duration such as `-1h`, or an RFC 3339 time; `earliest` if absent"},
    {"until", "string", "The same for the end, inclusive; `latest` if absent"},
    {"limit", "integer", "Messages per page: 1000, or up to 10000"}};

void refuse_stream_call(const Call& call, const Error& error) {
  if (error.code == Errc::already_exists) return call.refuse(400, "ALREADY_EXISTS", error.message);
  if (error.code == Errc::limit_exceeded) return call.refuse(400, "MAX_STREAM_COUNT_REACHED", error.message);
  if (error.code == Errc::unreachable || error.code == Errc::timed_out || error.code == Errc::unsupported)
    return call.refuse(503, "SERVICE_UNAVAILABLE", error.message);
  refuse_with(call, error);
}

Json stream_json(const json::Value& value) {
  return Json::raw(json::to_json(value));
}

admin::StreamDone stream_response(const Call& call) {
  return [call](const Result<json::Value>& result) {
    result ? call.ok(stream_json(*result)) : refuse_stream_call(call, result.error());
  };
}

void get_streams(ApiServer& api, const Call& call) {
  admin::list_streams(api.context(), call.now, [&api, call](const Result<json::Value>& streams) {
    answer_page(api, call, cursor_over(std::vector(streams->items().begin(), streams->items().end())),
                stream_json);
  });
}

void post_stream(ApiServer& api, const Call& call) {
  if (const auto body = request_object(call))
    admin::create_stream(api.context(), admin::queue_fields(*body), call.now, stream_response(call));
}

void get_stream(ApiServer& api, const Call& call) {
  admin::show_stream(api.context(), std::string(call.get("name")), call.now, stream_response(call));
}

void put_stream(ApiServer& api, const Call& call) {
  if (const auto body = request_object(call))
    admin::update_stream(api.context(), std::string(call.get("name")), admin::queue_fields(*body), call.now,
                         stream_response(call));
}

void erase_stream(ApiServer& api, const Call& call) {
  const Result<void> deleted = admin::delete_stream(api.context(), std::string(call.get("name")), call.now);
  deleted ? call.ok() : refuse_stream_call(call, deleted.error());
}

void get_stream_messages(ApiServer& api, const Call& call) {
  const admin::StreamRange range{call.get("name"), call.get("topic"), call.get("since"), call.get("until"),
                                 call.get("limit")};
  admin::read_stream(api.context(), range, call.now, [call](const Result<broker::StreamExcerpt>& excerpt) {
    if (!excerpt) return refuse_stream_call(call, excerpt.error());
    const auto view = [](const broker::StreamMessage& one) {
      return stream_json(admin::stream_message_view(one));
    };
    call.ok(Json::object({{"data", Json::array(excerpt->messages, view)},
                          {"next", excerpt->next},
                          {"hasnext", excerpt->has_more}}));
  });
}

constexpr Endpoint stream_route_rows[] = {
    {.method = "GET",
     .path = "/streams",
     .name = "v5_list_streams",
     .help = "List streams",
     .run = get_streams,
     .data = "[V5Stream]",
     .query = stream_pages,
     .meta = Meta::more},
    {.method = "POST",
     .path = "/streams",
     .name = "v5_create_stream",
     .help = "Declare a stream",
     .run = post_stream,
     .data = "V5Stream",
     .body = "V5Stream"},
    {.method = "GET",
     .path = "/stream/:name",
     .name = "v5_get_stream",
     .help = "Show a stream",
     .run = get_stream,
     .data = "V5Stream"},
    {.method = "PUT",
     .path = "/stream/:name",
     .name = "v5_update_stream",
     .help = "Change settings of a stream",
     .run = put_stream,
     .data = "V5Stream",
     .body = "V5Stream"},
    {.method = "DELETE",
     .path = "/stream/:name",
     .name = "v5_delete_stream",
     .help = "Delete a stream and its messages",
     .run = erase_stream},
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

std::span<const Endpoint> stream_routes() {
  return stream_route_rows;
}

}  // namespace meshmq::rest::v5
