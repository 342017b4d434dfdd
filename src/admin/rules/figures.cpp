#include "admin/rules/figures.hpp"

#include <algorithm>

#include "admin/context/parked_keys.hpp"
#include "admin/rules/blocking.hpp"

namespace meshmq::admin {

namespace {

std::string_view sink_state_name(node::SinkState state) {
  switch (state) {
    case node::SinkState::standby:
      return "standby";
    case node::SinkState::connecting:
      return "connecting";
    case node::SinkState::connected:
      return "connected";
    case node::SinkState::failing:
      return "failing";
    case node::SinkState::stopped:
      return "stopped";
    case node::SinkState::undefined:
      return "undefined";
  }
  return {};
}

json::Value sink_figures(const node::SinkStatus& sink) {
  return json::Value::object({{"id", sink.id},
                              {"lanes", sink.lanes},
                              {"state", sink_state_name(sink.state)},
                              {"backlog", sink.backlog},
                              {"backlog_bytes", sink.backlog_bytes},
                              {"oldest_age_ms", sink.oldest.count()},
                              {"full", sink.full},
                              {"dead_letters", sink.dead_letters},
                              {"parked", parked_view(sink.parked)},
                              {"written", sink.written},
                              {"retried", sink.retried},
                              {"rejected", sink.rejected},
                              {"dropped", sink.dropped},
                              {"received", sink.received},
                              {"last_error", sink.last_error},
                              {"last_error_at", sink.last_error_at}});
}

json::Value rule_figures(const node::RuleCounters& counters) {
  json::Value actions = json::Value::object();
  for (const auto& [id, action] : counters.actions)
    actions.set(id, json::Value::object(
                        {{"taken", action.taken}, {"success", action.success}, {"failed", action.failed}}));
  const std::uint64_t failed = counters.exception + counters.no_result;
  return json::Value::object({{"matched", counters.passed + failed},
                              {"passed", counters.passed},
                              {"failed", failed},
                              {"exception", counters.exception},
                              {"no_result", counters.no_result},
                              {"speed", counters.speed},
                              {"speed_max", counters.speed_max},
                              {"speed_last5m", counters.speed_last5m},
                              {"last_error", counters.last_error},
                              {"actions", actions}});
}

void add_figures(json::Value& answer, const node::Integration& integration, std::span<const std::string> ids,
                 Now now) {
  json::Value rules = json::Value::list();
  for (const std::string& id : ids) rules.push(rule_figures(integration.counters(id)));
  json::Value sinks = json::Value::list();
  for (const node::SinkStatus& sink : integration.sinks(now)) sinks.push(sink_figures(sink));
  answer.set("rules", std::move(rules));
  answer.set("sinks", std::move(sinks));
}

std::uint64_t discard_here(node::Integration& integration, const std::string& id, Now now) {
  const std::vector<node::SinkStatus> sinks = integration.sinks(now);
  const auto sink = std::ranges::find(sinks, id, &node::SinkStatus::id);
  integration.discard_backlog(id);
  return sink == sinks.end() ? 0 : sink->backlog;
}

}  // namespace

std::optional<json::Value> answer_locally(Context& context, std::span<const std::string> words, Now now) {
  node::Integration& integration = integration_of(context);
  json::Value answer = json::Value::object({{"node", context.name}});
  const auto is = [&](std::string_view request) { return words.size() == 2 && words[0] == request; };
  if (!words.empty() && words[0] == "figures") {
    add_figures(answer, integration, words.subspan(1), now);
  } else if (is("reset")) {
    integration.reset_counters(words[1]);
  } else if (is("restart")) {
    integration.restart(words[1], now);
  } else if (is("discard")) {
    answer.set("discarded", discard_here(integration, words[1], now));
  } else if (const auto request = read_blocking_request(words)) {
    add_blocking_reply(answer, integration.ask_blocking(words[1], *request, now));
  } else {
    return std::nullopt;
  }
  return answer;
}

void survey_rule_nodes(Context& context, const std::vector<std::string>& words, Now now, NodesAnswered done) {
  Survey survey{{"rules", "local"},
                [&](const auto& take) { take(answer_locally(context, words, now).value_or(json::Value())); }};
  survey.command.insert(survey.command.end(), words.begin(), words.end());
  survey_nodes(context, survey, now, [done = std::move(done)](NodeAnswers all) {
    std::ranges::sort(all.answers, {}, [](const json::Value& one) { return one["node"].text(); });
    done(all);
  });
}

std::int64_t sum_of(std::span<const json::Value> rows, std::string_view name) {
  std::int64_t sum = 0;
  for (const json::Value& row : rows) sum += row[name].integer();
  return sum;
}

json::Value sink_summary(std::string_view id, const NodeAnswers& figures) {
  json::Value nodes = json::Value::list();
  for (const json::Value& answer : figures.answers) {
    for (const json::Value& sink : answer["sinks"].items()) {
      if (sink["id"].text() != id) continue;
      json::Value row = sink;
      row.erase("id");
      row.set("node", answer["node"]);
      nodes.push(std::move(row));
    }
  }
  json::Value summary = sink_figures({.id = std::string(id)});
  summary.erase("lanes");
  for (const char* name :
       {"backlog", "backlog_bytes", "dead_letters", "written", "retried", "rejected", "dropped", "received"})
    summary.set(name, sum_of(nodes.items(), name));
  summary.set("parked", parked_total(nodes.items()));
  constexpr std::string_view worst_first[] = {"failing", "connecting", "connected", "stopped", "undefined"};
  const auto rank = [&](const json::Value& row) {
    return std::ranges::find(worst_first, row["state"].text());
  };
  for (const json::Value& row : nodes.items()) {
    if (rank(row) < rank(summary)) summary.set("state", row["state"]);
    if (row["full"].boolean()) summary.set("full", true);
    if (row["oldest_age_ms"].integer() > summary["oldest_age_ms"].integer())
      summary.set("oldest_age_ms", row["oldest_age_ms"]);
    if (row["last_error"].text().empty() ||
        row["last_error_at"].integer() < summary["last_error_at"].integer())
      continue;
    summary.set("last_error", row["last_error"]);
    summary.set("last_error_at", row["last_error_at"]);
  }
  summary.set("nodes", std::move(nodes));
  return summary;
}

}  // namespace meshmq::admin
