// `rules` and `rule-actions`, as in EMQ X 4.3.

#include "admin/commands/rule_options.hpp"
#include "admin/context/row.hpp"
#include "admin/rules/operations.hpp"
#include "admin/rules/views.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine rules_usage[] = {
    {"rules list", "List the rules, with the metrics of all nodes"},
    {"rules show <RuleId>", "Show a rule"},
    {"rules create <SQL> <Actions>",
     R"(Create a rule; Actions is JSON: [{"name":"republish","params":{...}}])"},
    {"rules create ... -i <RuleId> -d <Description> -e <Enabled>",
     "Set the ID, a description, true or false"},
    {"rules create ... -g <OnActionFailed> --dialect <Dialect>", "continue or stop; the SQL of EMQX 4 or 5"},
    {"rules update <RuleId> -s <SQL> -a <Actions>", "Change a rule; also takes -d, -e, -g and --dialect"},
    {"rules delete <RuleId>", "Delete a rule"},
    {"rules reset-metrics <RuleId>", "Reset a rule's metrics on all nodes"},
};
constexpr UsageLine rule_actions_usage[] = {
    {"rule-actions list", "List the actions that rules can have"},
    {"rule-actions show <Name>", "Show an action; with --json, its parameters too"},
};

constexpr RequestOption sql_option = {"-s", "--sql", "rawsql"};
constexpr RequestOption actions_option = {"-a", "--actions", "actions", true};
constexpr RequestOption rule_options[] = {sql_option,
                                          actions_option,
                                          {"-i", "--id", "id"},
                                          {"-e", "--enabled", "enabled"},
                                          {"-g", "--on_action_failed", "on_action_failed"},
                                          {"-d", "--descr", "description"},
                                          {"", "--dialect", "dialect"}};

std::string rule_line(const json::Value& row) {
  const std::string problem =
      row["problem"].text().empty() ? "" : format_row(", problem='{}'", row["problem"].text());
  return format_row(
             "rule(id='{}', for='{}', rawsql='{}', actions={}, metrics={}, enabled='{}', description='{}'",
             row["id"].text(), json::to_json(row["for"]), row["rawsql"].text(), json::to_json(row["actions"]),
             json::to_json(row["metrics"]), row["enabled"].boolean(), row["description"].text()) +
         problem + ")\n";
}

std::string action_type_line(const json::Value& row) {
  return format_row("action(name='{}', app='{}', for='{}', types={}, title ='{}', description='{}')\n",
                    row["name"].text(), row["app"].text(), row["for"].text(), json::to_json(row["types"]),
                    row["title"]["en"].text(), row["description"]["en"].text());
}

bool write_rule(Context& context, const Call& call, bool creates) {
  auto request = read_request(call, rule_options);
  if (!request || request->arguments.size() != (creates ? 2U : 1U)) return false;
  const std::string& first = request->arguments[0];
  if (creates) {
    request->set(sql_option, first);
    request->set(actions_option, request->arguments[1]);
  }
  if (!request->error.empty()) {
    call.refuse("Error: " + request->error);
    return true;
  }
  const Result<std::string> id =
      creates ? create_rule(context, request->members, call.now)
              : update_rule(context, first, request->members, call.now).map([&] { return first; });
  if (!id) {
    call.refuse("Error: " + id.error().message);
    return true;
  }
  check_rule(context, *id, [call, creates, saved = *id](const std::vector<std::string>& warnings) {
    with_warnings(call, warnings)
        .answer("Rule " + saved + (creates ? " created\n" : " updated\n"),
                creates ? Json::object({{"id", saved}}) : Json("ok"));
  });
  return true;
}

bool run_rules(Context& context, const Call& call) {
  if (call.words.empty()) return false;
  node::Integration& integration = integration_of(context);
  const bool exists = call.words.size() == 2 && integration.catalog().rules.contains(call.words[1]);
  if (const bool single = call.is("show", 1); single || call.is("list", 0)) {
    show_rules(context, single ? std::vector{call.words[1]} : find_rules(context, {}), rule::Hide::nothing,
               call.now, [call, single](const json::Value& rows, const std::vector<std::string>& unanswered) {
                 answer_rows(call, rows, rule_line, single, unanswered);
               });
  } else if (call.words[0] == "create" || call.words[0] == "update") {
    return write_rule(context, call, call.words[0] == "create");
  } else if (call.is("delete", 1)) {
    answer_outcome(call, exists ? integration.remove(rule::DefinitionKind::rule, call.words[1], call.now)
                                : Result<void>());
  } else if (call.is("reset-metrics", 1) && !exists) {
    call.refuse("Cannot find " + call.words[1]);
  } else if (call.is("reset-metrics", 1)) {
    survey_rule_nodes(context, {"reset", call.words[1]}, call.now,
                      [call](const NodeAnswers&) { answer_outcome(call, {}); });
  } else {
    // Between nodes.
    const auto answer = call.words[0] == "local"
                            ? answer_locally(context, std::span(call.words).subspan(1), call.now)
                            : std::nullopt;
    if (!answer) return false;
    call.answer("ok\n", as_json(*answer));
  }
  return true;
}

bool run_rule_actions(Context&, const Call& call) {
  const bool single = call.is("show", 1);
  if (!single && !call.is("list", 0)) return false;
  json::Value rows = json::Value::list();
  for (const rule::KnownAction& action : rule::known_actions()) {
    if (!single || action.type->name == call.words[1]) rows.push(action_type_view(action));
  }
  answer_rows(call, rows, action_type_line, single);
  return true;
}

constexpr SecretArguments rules_secrets[] = {{SecretArguments::Kind::definitions}};
constexpr Command rule_command_rows[] = {
    {"rules", rules_usage, run_rules, rules_secrets, "list,show"},
    {"rule-actions", rule_actions_usage, run_rule_actions, {}, "list,show"}};

}  // namespace

std::span<const Command> rule_commands() {
  return rule_command_rows;
}

}  // namespace meshmq::admin
