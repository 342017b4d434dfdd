// Resources as in EMQ X 4.3, and the sink that each of them is.

#include "admin/queues/backlogs.hpp"
#include "rest/v4/rule_calls.hpp"
#include "rule/actions/registry.hpp"

namespace meshmq::rest {

namespace {

/// nullptr: the call has been refused.
const rule::Resource* resource_or_refuse(ApiServer& api, const Call& call, std::string_view id) {
  const auto& resources = admin::integration_of(api.context()).catalog().resources;
  if (const auto found = resources.find(id); found != resources.end()) return &found->second;
  call.fail(Code::not_found, "Not Found");
  return nullptr;
}

void list_resources(ApiServer& api, const Call& call) {
  const std::string_view type = call.get("type");
  if (!type.empty() && rule::find_resource_type(type) == nullptr)
    return call.fail(Code::not_found, "Not Found");
  admin::gather_figures(api.context(), {}, call.now, [&api, call](const admin::NodeAnswers& figures) {
    json::Value rows = json::Value::list();
    for (const auto& [id, resource] : admin::integration_of(api.context()).catalog().resources) {
      if (!call.get("type").empty() && resource.type != call.get("type")) continue;
      json::Value row = admin::resource_view(api.context(), resource, hidden_from(call));
      row.set("status", admin::is_alive(admin::sink_summary(id, figures)));
      rows.push(std::move(row));
    }
    call.ok(admin::as_json(rows), unanswered_meta(figures.unanswered));
  });
}

void answer_resource(ApiServer& api, const Call& call, std::string_view id) {
  if (const rule::Resource* resource = resource_or_refuse(api, call, id))
    call.ok(admin::as_json(admin::resource_view(api.context(), *resource, hidden_from(call))));
}

void create_resource(ApiServer& api, const Call& call) {
  const auto request = request_object(call);
  if (!request) return;
  if (call.get("test") == "true") {
    return admin::test_resource(api.context(), *request, [call](const Result<void>& outcome) {
      outcome ? call.ok(Json::object({})) : call.fail(Code::bad_request, outcome.error().message);
    });
  }
  const auto id = admin::create_resource(api.context(), *request, call.now);
  id ? answer_resource(api, call, *id) : call.fail(Code::bad_request, id.error().message);
}

void show_resource(ApiServer& api, const Call& call) {
  admin::gather_figures(api.context(), {}, call.now, [&api, call](const admin::NodeAnswers& figures) {
    const rule::Resource* resource = resource_or_refuse(api, call, call.get("id"));
    if (resource == nullptr) return;
    json::Value row = admin::resource_view(api.context(), *resource, hidden_from(call));
    row.set("status", admin::alive_by_node(admin::sink_summary(resource->id, figures)));
    call.ok(admin::as_json(row), unanswered_meta(figures.unanswered));
  });
}

void show_resource_status(ApiServer& api, const Call& call) {
  if (resource_or_refuse(api, call, call.get("id")) == nullptr) return;
  admin::gather_figures(api.context(), {}, call.now, [call](const admin::NodeAnswers& figures) {
    call.ok(Json::object({{"is_alive", admin::is_alive(admin::sink_summary(call.get("id"), figures))}}),
            unanswered_meta(figures.unanswered));
  });
}

void update_resource(ApiServer& api, const Call& call) {
  const auto request = request_object(call);
  if (!request) return;
  const auto updated = admin::update_resource(api.context(), call.get("id"), *request, call.now);
  updated ? answer_resource(api, call, call.get("id")) : fail_with(call, updated.error());
}

void restart_resource(ApiServer& api, const Call& call) {
  if (const rule::Resource* resource = resource_or_refuse(api, call, call.get("id")))
    admin::survey_rule_nodes(api.context(), {"restart", resource->id}, call.now,
                             [call](const admin::NodeAnswers&) { call.ok(); });
}

void delete_resource(ApiServer& api, const Call& call) {
  admin::delete_resource(api.context(), std::string(call.get("id")), call.get("force") == "true", call.now,
                         [call](const Result<void>& outcome) {
                           !outcome&& outcome.error().code == Errc::not_found ? call.ok()
                                                                              : answer_done(call, outcome);
                         });
}

void list_resource_types(ApiServer&, const Call& call) {
  call.ok(Json::array(rule::resource_types(), [](const rule::ResourceType& type) {
    return admin::as_json(admin::resource_type_view(type));
  }));
}

void show_resource_type(ApiServer&, const Call& call) {
  const rule::ResourceType* type = rule::find_resource_type(call.get("type"));
  if (type == nullptr) return call.fail(Code::not_found, "Not Found");
  call.ok(admin::as_json(admin::resource_type_view(*type)));
}

void list_sinks(ApiServer& api, const Call& call) {
  admin::show_sinks(api.context(), {}, call.now,
                    [call](const json::Value& rows, const std::vector<std::string>& unanswered) {
                      call.ok(admin::as_json(rows), unanswered_meta(unanswered));
                    });
}

void show_sink(ApiServer& api, const Call& call) {
  admin::show_sinks(api.context(), std::string(call.get("id")), call.now,
                    [call](const json::Value& rows, const std::vector<std::string>& unanswered) {
                      if (rows.size() == 0) return call.fail(Code::not_found, "Not Found");
                      call.ok(admin::as_json(rows.items().front()), unanswered_meta(unanswered));
                    });
}

void discard_sink_backlog(ApiServer& api, const Call& call) {
  const std::string id(call.get("id"));
  admin::show_sinks(api.context(), id, call.now,
                    [&api, call, id](const json::Value& rows, const std::vector<std::string>&) {
                      if (rows.size() == 0) return call.fail(Code::not_found, "Not Found");
                      admin::discard_backlog(api.context(), id, call.now,
                                             [call](const Result<std::int64_t>& count) {
                                               count ? call.ok(Json::object({{"discarded", *count}}))
                                                     : call.fail(Code::badrpc, count.error().message);
                                             });
                    });
}

void fail_for_letters(const Call& call, const Error& error) {
  const bool is_late = error.code == Errc::unreachable || error.code == Errc::timed_out;
  is_late ? call.fail(Code::badrpc, error.message) : fail_with(call, error);
}

template <broker::BacklogAction Action>
void ask_sink_letters(ApiServer& api, const Call& call) {
  constexpr bool lists = Action == broker::BacklogAction::peek;
  if (call.params.contains("record") && call.get("record").empty())
    return fail_with(call, {Errc::invalid_argument, "record: must not be empty"});
  const auto answer = [call](const Result<json::Value>& letters) {
    if (!letters) return fail_for_letters(call, letters.error());
    call.ok(lists ? admin::as_json((*letters)["messages"])
                  : Json::object({{"count", (*letters)["count"].integer()}}));
  };
  const std::string_view limit = call.v5 ? "limit" : "_limit";
  const std::string words[] = {std::string(call.get("id")), std::string(call.get(lists ? limit : "record")),
                               std::string(call.get(call.v5 ? "page" : "_page"))};
  admin::ask_backlog(api.context(), admin::backlog_call(Action, admin::BacklogOf::sink, words), call.now,
                     answer);
}

constexpr Parameter dead_letter_pages[] = {{"_page", "integer", "Page number, starting at 1"},
                                           {"_limit", "integer", "Dead letters per page: 100, or up to 500"}};
constexpr Parameter dead_letter_parameters[] = {
    {.name = "record", .type = "string", .help = "Only the dead letter with this ID", .narrows = true}};
constexpr Parameter connection_test_parameters[] = {{"test", "boolean", "Only connect to the destination"}};
constexpr Parameter force_parameters[] = {{"force", "boolean", "Also erase its backlog and dead letters"}};

constexpr Endpoint resource_rows[] = {
    {.method = "GET",
     .path = "/resources",
     .name = "list_resources",
     .help = "List resources",
     .run = list_resources,
     .data = "[Resource]"},
    {.method = "POST",
     .path = "/resources",
     .name = "create_resource",
     .help = "Create a resource, or test its config",
     .run = create_resource,
     .data = "Resource|any",
     .query = connection_test_parameters,
     .body = "ResourceRequest"},
    {.method = "GET",
     .path = "/resources/:id",
     .name = "show_resource",
     .help = "Get a resource with its status on each node",
     .run = show_resource,
     .data = "Resource"},
    {.method = "PUT",
     .path = "/resources/:id",
     .name = "update_resource",
     .help = "Change a resource; its backlog is sent with the new config",
     .run = update_resource,
     .data = "Resource",
     .body = "ResourceRequest"},
    {.method = "POST",
     .path = "/resources/:id",
     .name = "start_resource",
     .help = "Reconnect a resource now, on all nodes",
     .run = restart_resource},
    {.method = "DELETE",
     .path = "/resources/:id",
     .name = "delete_resource",
     .help = "Delete a resource that no rule uses and that has no backlog",
     .run = delete_resource,
     .query = force_parameters},
    {.method = "GET",
     .path = "/resource_status/:id",
     .name = "get_resource_status",
     .help = "Get whether a resource is connected",
     .run = show_resource_status,
     .data = "ResourceStatus"},
    {.method = "GET",
     .path = "/resource_types",
     .name = "list_resource_types",
     .help = "List the types of resources",
     .run = list_resource_types,
     .data = "[ResourceType]"},
    {.method = "GET",
     .path = "/resource_types/:type",
     .name = "show_resource_type",
     .help = "Get a resource type and its parameters",
     .run = show_resource_type,
     .data = "ResourceType"},
    {.method = "GET",
     .path = "/resource_types/:type/resources",
     .name = "list_resources_by_type",
     .help = "List the resources of a type",
     .run = list_resources,
     .data = "[Resource]"},
    {.method = "GET",
     .path = "/sinks",
     .name = "list_sinks",
     .help = "List the state and backlog of each resource, summed over all nodes",
     .run = list_sinks,
     .data = "[Sink]"},
    {.method = "GET",
     .path = "/sinks/:id",
     .name = "show_sink",
     .help = "Get the state and backlog of a resource",
     .run = show_sink,
     .data = "Sink"},
    {.method = "DELETE",
     .path = "/sinks/:id/backlog",
     .name = "discard_backlog",
     .help = "Erase the records of a sink that have not been delivered",
     .run = discard_sink_backlog,
     .data = "Discarded"},
    {.method = "GET",
     .path = "/sinks/:id/dead_letters",
     .name = "list_sink_dead_letters",
     .help = "List the dead letters of a sink, oldest first",
     .run = ask_sink_letters<broker::BacklogAction::peek>,
     .data = "[SinkDeadLetter]",
     .query = dead_letter_pages,
     .credentials = Credentials::administrator},
    {.method = "POST",
     .path = "/sinks/:id/replay",
     .name = "replay_sink_dead_letters",
     .help = "Queue the dead letters of a sink again",
     .run = ask_sink_letters<broker::BacklogAction::requeue>,
     .data = "SinkDeadLetterCount",
     .query = dead_letter_parameters},
    {.method = "DELETE",
     .path = "/sinks/:id/dead_letters",
     .name = "drop_sink_dead_letters",
     .help = "Erase the dead letters of a sink",
     .run = ask_sink_letters<broker::BacklogAction::purge>,
     .data = "SinkDeadLetterCount",
     .query = dead_letter_parameters},
};

}  // namespace

std::span<const Endpoint> resource_endpoints() {
  return resource_rows;
}

}  // namespace meshmq::rest
