// `resources` and `resource-types`, as in EMQ X 4.3, and `sinks`.

#include "admin/commands/rule_options.hpp"
#include "admin/context/parked_keys.hpp"
#include "admin/context/row.hpp"
#include "admin/queues/backlogs.hpp"
#include "admin/rules/blocking.hpp"
#include "admin/rules/operations.hpp"
#include "admin/rules/views.hpp"
#include "rule/actions/registry.hpp"
#include "rule/catalog/warnings.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine resources_usage[] = {
    {"resources list [-t <Type>]", "List the resources"},
    {"resources show <ResourceId>", "Show a resource"},
    {"resources create <Type> -c <Config>", "Create a resource; Config is a JSON object"},
    {"resources create ... -i <ResourceId> -d <Description> -e <Enabled>",
     "Set the ID, a description, true or false"},
    {"resources test <Type> -c <Config>", "Connect to a destination without creating a resource"},
    {"resources update <ResourceId> -c <Config>", "Replace a resource's config; also takes -d and -e"},
    {"resources restart <ResourceId>", "Connect again now, on all nodes"},
    {"resources delete <ResourceId> [--force]",
     "Delete a resource; --force also erases its backlog and dead letters"},
};
constexpr UsageLine resource_types_usage[] = {
    {"resource-types list", "List the types of resources"},
    {"resource-types show <Type>", "Show a type; with --json, its parameters too"},
};
constexpr UsageLine sinks_usage[] = {
    {"sinks list", "List the state and backlog of each resource, summed over all nodes"},
    {"sinks show <ResourceId>", "Show them for each node"},
    {"sinks parked <ResourceId>", "List the parked keys of a sink, with their errors"},
    {"sinks blocking <ResourceId> [<ClientId>]", "Show the record that blocks each key"},
    {"sinks retry <ResourceId> [<ClientId> [<RecordId>]]", "Retry the blocking records now"},
    {"sinks skip <ResourceId> <ClientId> [<RecordId>]", "Make a client's blocking record a dead letter"},
    {"sinks discard <ResourceId>", "Erase the records that have not been delivered"},
    {"sinks dead-letters <ResourceId> [<Count> [<Page>]]",
     "List dead letters with their errors, oldest first"},
    {"sinks replay <ResourceId> [<RecordId>]", "Queue all dead letters again, or one"},
    {"sinks drop <ResourceId> [<RecordId>]", "Erase all dead letters, or one"},
};

constexpr RequestOption resource_options[] = {{"-i", "--id", "id"},
                                              {"-t", "--type", "type"},
                                              {"-c", "--config", "config", true},
                                              {"-e", "--enabled", "enabled"},
                                              {"-d", "--descr", "description"}};

std::string resource_line(const json::Value& row) {
  return format_row("resource(id='{}', type='{}', config={}, status={}, description='{}')\n",
                    row["id"].text(), row["type"].text(), json::to_json(row["config"]),
                    json::to_json(row["status"]), row["description"].text());
}

std::string resource_type_line(const json::Value& row) {
  return format_row("resource_type(name='{}', provider='{}', title ='{}', description='{}')\n",
                    row["name"].text(), row["provider"].text(), row["title"]["en"].text(),
                    row["description"]["en"].text());
}

std::string sink_fields(const json::Value& row) {
  std::string text = format_row("state={}", row["state"].text());
  for (const char* name : {"backlog", "backlog_bytes", "oldest_age_ms", "full", "written", "retried",
                           "rejected", "dropped", "received"})
    text += format_row(", {}={}", name, json::to_json(row[name]));
  return text + format_row(", dead_letters={}, last_error={})\n", row["dead_letters"].integer(),
                           row["last_error"].text());
}

std::string sink_line(const json::Value& row) {
  return format_row("Sink({}, type={}, ", row["id"].text(), row["type"].text()) + sink_fields(row);
}

std::string sink_lines(const json::Value& row) {
  std::string text = sink_line(row);
  for (const json::Value& node : row["nodes"].items())
    text +=
        format_row("  Node({}, lanes={}, ", node["node"].text(), node["lanes"].integer()) + sink_fields(node);
  for (const json::Value& id : row["rules"].items()) text += format_row("  Rule({})\n", id.text());
  return text;
}

std::string dead_letter_line(const json::Value& row) {
  return format_row("DeadLetter({}, rule={}, clientid={}, timestamp={}, error={}, record={})\n",
                    row["id"].text(), row["rule_id"].text(), row["clientid"].text(),
                    row["timestamp"].integer(), row["error"].text(), json::to_json(row["record"]));
}

Call with_resource_warnings(Context& context, const Call& call, const std::string& id) {
  const auto& resources = integration_of(context).catalog().resources;
  const auto found = resources.find(id);
  if (found == resources.end()) return call;
  std::vector<std::string> warnings = rule::warnings_of(found->second);
  for (std::string& warning : warnings) warning = format_row("resource {}: {}", id, warning);
  return warnings.empty() ? call : with_warnings(call, warnings);
}

/// All resources, those of a type, or the one with an id.
void print_resources(Context& context, const Call& call, const std::string& type, const std::string& only) {
  gather_figures(context, {}, call.now, [&context, call, type, only](const NodeAnswers& figures) {
    Call warned = call;
    json::Value rows = json::Value::list();
    for (const auto& [id, resource] : integration_of(context).catalog().resources) {
      if ((!type.empty() && resource.type != type) || (!only.empty() && id != only)) continue;
      json::Value row = resource_view(context, resource, rule::Hide::nothing);
      row.set("status", alive_by_node(sink_summary(id, figures)));
      rows.push(std::move(row));
      warned = with_resource_warnings(context, warned, id);
    }
    answer_rows(warned, rows, resource_line, !only.empty(), figures.unanswered);
  });
}

bool write_resource(Context& context, const Call& call, CommandRequest& request) {
  const std::string& verb = call.words[0];
  if (request.arguments.size() != 1 || (verb != "create" && verb != "test" && verb != "update")) return false;
  if (verb != "update") request.members.set("type", request.arguments[0]);
  if (!request.error.empty()) {
    call.refuse("Error: " + request.error);
  } else if (verb == "update") {
    const Result<void> updated = update_resource(context, request.arguments[0], request.members, call.now);
    answer_outcome(with_resource_warnings(context, call, request.arguments[0]), updated,
                   "Resource update successfully");
  } else if (verb == "test") {
    test_resource(context, request.members, [call](const Result<void>& outcome) {
      answer_outcome(call, outcome, "Test creating resource successfully (dry-run)");
    });
  } else if (const auto id = create_resource(context, request.members, call.now)) {
    with_resource_warnings(context, call, *id)
        .answer("Resource " + *id + " created\n", Json::object({{"id", *id}}));
  } else {
    call.refuse("Error: " + id.error().message);
  }
  return true;
}

bool run_resources(Context& context, const Call& call) {
  auto request = read_request(call, resource_options);
  if (call.words.empty() || !request) return false;
  const bool force = call.is("delete", 2) && call.words[2] == "--force";
  if (call.words[0] == "list" && request->arguments.empty()) {
    print_resources(context, call, std::string(request->members["type"].text()), {});
  } else if (call.is("show", 1) && !call.words[1].empty()) {
    print_resources(context, call, {}, call.words[1]);
  } else if (call.is("restart", 1) && !integration_of(context).catalog().resources.contains(call.words[1])) {
    call.refuse("Cannot find " + call.words[1]);
  } else if (call.is("restart", 1)) {
    survey_rule_nodes(context, {"restart", call.words[1]}, call.now,
                      [call](const NodeAnswers&) { answer_outcome(call, {}); });
  } else if (force || call.is("delete", 1)) {
    delete_resource(context, call.words[1], force, call.now, [call](const Result<void>& outcome) {
      answer_outcome(call, !outcome && outcome.error().code == Errc::not_found ? Result<void>() : outcome);
    });
  } else {
    return write_resource(context, call, *request);
  }
  return true;
}

bool run_resource_types(Context&, const Call& call) {
  const bool single = call.is("show", 1);
  if (!single && !call.is("list", 0)) return false;
  json::Value rows = json::Value::list();
  for (const rule::ResourceType& type : rule::resource_types()) {
    if (!single || type.name == call.words[1]) rows.push(resource_type_view(type));
  }
  answer_rows(call, rows, resource_type_line, single);
  return true;
}

bool run_dead_letters(Context& context, const Call& call) {
  using enum broker::BacklogAction;
  const bool lists = call.is("dead-letters", 1) || call.is("dead-letters", 2) || call.is("dead-letters", 3);
  const bool replays = call.is("replay", 1) || call.is("replay", 2);
  if ((!lists && !replays && !call.is("drop", 1) && !call.is("drop", 2)) || call.words.back().empty())
    return false;
  const auto answer = [call, lists, replays](const Result<json::Value>& letters) {
    if (!letters) return call.refuse("Error: " + letters.error().message);
    if (lists) return answer_rows(call, (*letters)["messages"], dead_letter_line, false);
    const std::int64_t count = (*letters)["count"].integer();
    call.answer(format_row("{} {} dead letters\n", replays ? "Replaying" : "Dropping", count),
                Json::object({{"count", count}}));
  };
  const broker::BacklogAction change = replays ? requeue : purge;
  ask_backlog(context, backlog_call(lists ? peek : change, BacklogOf::sink, std::span(call.words).subspan(1)),
              call.now, answer);
  return true;
}

std::string blocking_lines(const json::Value& result, std::string_view verb) {
  std::string text;
  for (const json::Value& row : result["records"].items())
    text += format_row("Blocking({}, clientid={}, timestamp={}, attempts={}, error={}, record={})\n",
                       row["id"].text(), row["clientid"].text(), row["timestamp"].integer(),
                       row["attempts"].integer(), row["error"].text(), json::to_json(row["record"]));
  for (const json::Value& node : result["unanswered"].items())
    text += format_row("No answer from {}\n", node.text());
  const std::int64_t count = result["count"].integer();
  if (verb == "blocking") return text + format_row("{} of {} records\n", result["records"].size(), count);
  return text + format_row("{} {} records\n", verb == "skip" ? "Skipping" : "Retrying", count);
}

bool run_blocking(Context& context, const Call& call) {
  const auto request = read_blocking_request(call.words);
  if (!request) return false;
  ask_blocking(context, call.words[1], *request, call.now, [call](const Result<json::Value>& result) {
    if (!result) return call.refuse("Error: " + result.error().message);
    call.answer(blocking_lines(*result, call.words[0]), as_json(*result));
  });
  return true;
}

bool run_sinks(Context& context, const Call& call) {
  if (run_dead_letters(context, call) || run_blocking(context, call)) return true;
  const bool single =
      (call.is("show", 1) || call.is("parked", 1) || call.is("discard", 1)) && !call.words[1].empty();
  if (!single && !call.is("list", 0)) return false;
  show_sinks(
      context, single ? call.words[1] : "", call.now,
      [&context, call, single](const json::Value& rows, const std::vector<std::string>& unanswered) {
        if (call.words[0] == "parked" && rows.size() != 0) {
          json::Value parked = json::Value::list();
          parked.push(rows.items().front()["parked"]);
          return answer_rows(call, parked, parked_lines, true, unanswered);
        }
        if (call.words[0] != "discard" || rows.size() == 0)
          return answer_rows(call, rows, single ? sink_lines : sink_line, single, unanswered);
        discard_backlog(context, call.words[1], call.now, [call](const Result<std::int64_t>& count) {
          if (!count) return call.refuse("Error: " + count.error().message);
          call.answer(format_row("Discarded {} records\n", *count), Json::object({{"discarded", *count}}));
        });
      });
  return true;
}

constexpr SecretArguments resources_secrets[] = {{SecretArguments::Kind::definitions}};
constexpr Command resource_command_rows[] = {
    {"resources", resources_usage, run_resources, resources_secrets, "list,show"},
    {"resource-types", resource_types_usage, run_resource_types, {}, "list,show"},
    {"sinks", sinks_usage, run_sinks, {}, "list,show,parked,blocking,dead-letters"}};

}  // namespace

std::span<const Command> resource_commands() {
  return resource_command_rows;
}

}  // namespace meshmq::admin
