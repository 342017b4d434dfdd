// The records that block the keys of a sink.

#include "admin/rules/blocking.hpp"
#include "rest/v4/rule_calls.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/routes.hpp"

namespace meshmq::rest::v5 {

namespace {

constexpr Parameter blocking_parameters[] = {
    {.name = "clientid", .type = "string", .help = "Only the records of this client", .narrows = true},
    {.name = "record", .type = "string", .help = "Of those, only the one with this ID", .narrows = true}};

/// Errors can quote a payload too.
json::Value without_record_contents(json::Value result) {
  json::Value records = json::Value::list();
  for (json::Value record : result["records"].items()) {
    record.erase("error");
    record.erase("record");
    records.push(std::move(record));
  }
  result.set("records", std::move(records));
  return result;
}

template <node::BlockingRequest::Action Action>
void blocking_route(ApiServer& api, const Call& call) {
  node::BlockingRequest request{.action = Action, .record = std::string(call.get("record"))};
  if (call.params.contains("record") && request.record.empty())
    return bad_request(call, "record: must not be empty");
  if (call.params.contains("clientid")) request.client = call.get("clientid");
  const auto answer = [call](const Result<json::Value>& result) {
    if (result) return call.ok(admin::as_json(call.all_rights ? *result : without_record_contents(*result)));
    const Error& error = result.error();
    if (error.code == Errc::not_found) return call.refuse(404, "NOT_FOUND", error.message);
    if (error.code == Errc::unreachable) return call.refuse(503, "SERVICE_UNAVAILABLE", error.message);
    bad_request(call, error.message);
  };
  admin::ask_blocking(api.context(), std::string(call.get("id")), request, call.now, answer);
}

constexpr Endpoint sink_route_rows[] = {
    {.method = "GET",
     .path = "/meshmq/sinks/:id/blocking",
     .name = "v5_show_blocking_records",
     .help = "List the record that blocks each key of a sink",
     .run = blocking_route<node::BlockingRequest::Action::show>,
     .data = "V5BlockingRecords",
     .query = blocking_parameters},
    {.method = "POST",
     .path = "/meshmq/sinks/:id/retry",
     .name = "v5_retry_blocking_records",
     .help = "Retry the blocking records of a sink now",
     .run = blocking_route<node::BlockingRequest::Action::retry>,
     .data = "V5BlockingRecords",
     .query = blocking_parameters},
    {.method = "POST",
     .path = "/meshmq/sinks/:id/skip",
     .name = "v5_skip_blocking_records",
     .help = "Make a client's blocking record a dead letter",
     .run = blocking_route<node::BlockingRequest::Action::skip>,
     .data = "V5BlockingRecords",
     .query = blocking_parameters},
};

}  // namespace

std::span<const Endpoint> sink_routes() {
  return sink_route_rows;
}

}  // namespace meshmq::rest::v5
