// `queues`, and `clients peek`.

#include <fmt/format.h>

#include "admin/commands/command.hpp"
#include "admin/context/formats.hpp"
#include "admin/context/parked_keys.hpp"
#include "admin/context/row.hpp"
#include "admin/queues/backlogs.hpp"
#include "admin/queues/survey.hpp"
#include "admin/queues/views.hpp"
#include "json/json.hpp"
#include "sasl/base64.hpp"
#include "topic/filter.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine queues_usage[] = {
    {"queues list", "List queues and their backlogs"},
    {"queues show <Name>", "Show a queue and its settings"},
    {"queues create <Name> <Filter> [<Field>=<Value>...]", "Declare a queue"},
    {"queues update <Name> <Field>=<Value>...", "Change settings of a queue; queues show lists the fields"},
    {"queues delete <Name>", "Delete a queue, its messages and its dead letters"},
    {"queues peek <Name> [<Count> [<Page>]]", "List the messages of a queue, or of <Name>.dead"},
    {"queues parked <Name>", "List the parked keys of a queue, with their errors"},
    {"queues purge <Name> [<Id>]", "Discard the waiting messages of a queue, or all or one of <Name>.dead"},
    {"queues requeue <Name> [<Id>]", "Return all dead letters of a queue to it, or one"},
};

std::string queue_line(const json::Value& queue) {
  const std::string head =
      format_row("Queue({}, topic_filter={}", queue["name"].text(), queue["topic_filter"].text());
  const json::Value& stats = queue["stats"];
  if (stats.is_missing()) return head + ", unavailable)\n";
  return head + format_row(", messages={}, inflight={}, consumers={}, dead_letters={}, node={})\n",
                           stats["messages"].integer(), stats["inflight"].integer(),
                           stats["consumers"].integer(), stats["dead_letters"].integer(),
                           stats["node"].text());
}

std::string queue_lines(const json::Value& queues) {
  std::string text;
  for (const json::Value& queue : queues.items()) text += queue_line(queue);
  return text;
}

std::string queue_details(const json::Value& queue) {
  std::string text = queue_line(queue);
  for (const auto& [field, value] : queue_fields(queue)) text += format_row("  {} = {}\n", field, value);
  return text;
}

std::string backlog_lines(const json::Value& backlog) {
  std::string text;
  for (const json::Value& one : backlog["messages"].items()) {
    const std::string payload = sasl::from_base64(one["payload"].text()).value_or("");
    const bool is_text = topic::is_valid_utf8(payload);
    const std::string_view reason = one["dead_reason"].text();
    text += format_row("Message(topic={}, id={}, from={}, at={}, inflight={}{}{}, {}={})\n",
                       one["topic"].text(), one["id"].text(), one["from_clientid"].text(),
                       format_datetime(one["publish_at"].integer()), one["inflight"].boolean(),
                       reason.empty() ? "" : ", dead_reason=", reason, is_text ? "payload" : "payload_base64",
                       is_text ? std::string_view(payload) : one["payload"].text());
  }
  return text + fmt::format("{} of {} messages\n", backlog["messages"].size(), backlog["count"].integer());
}

std::string cleared_line(const json::Value& backlog) {
  return fmt::format("ok: {} messages\n", backlog["count"].integer());
}

QueueDone queue_answer(const Call& call, std::string (*text_of)(const json::Value&)) {
  return [call, text_of](const Result<json::Value>& result) {
    result ? call.answer(text_of(*result), Json::raw(json::to_json(*result)))
           : call.refuse(result.error().message);
  };
}

/// `create <Name> <Filter> ...` or `update <Name> ...`
bool run_queue_declaration(Context& context, const Call& call) {
  const bool creates = call.words[0] == "create";
  broker::QueueFields fields;
  if (creates) fields = {{"name", call.words[1]}, {"topic_filter", call.words[2]}};
  for (const std::string& word : std::span(call.words).subspan(creates ? 3 : 2)) {
    const std::size_t equals = word.find('=');
    if (equals == std::string::npos ||
        !fields.emplace(word.substr(0, equals), word.substr(equals + 1)).second)
      return call.reject_argument(fmt::format("'{}': expected <Field>=<Value>, once for each field", word));
  }
  const QueueDone done = queue_answer(call, queue_line);
  creates ? queue_operations.create(context, fields, call.now, done)
          : queue_operations.update(context, call.words[1], fields, call.now, done);
  return true;
}

void run_backlog(Context& context, const Call& call, broker::BacklogAction action, BacklogOf kind) {
  ask_backlog(context, backlog_call(action, kind, std::span(call.words).subspan(1)), call.now,
              queue_answer(call, action == broker::BacklogAction::peek ? backlog_lines : cleared_line));
}

void run_parked_of_queue(Context& context, const Call& call) {
  queue_operations.show(context, call.words[1], call.now, [call](const Result<json::Value>& queue) {
    if (!queue) return call.refuse(queue.error().message);
    if ((*queue)["stats"].is_missing()) return call.refuse("no running node has this queue");
    queue_answer(call, parked_lines)(parked_total({&(*queue)["stats"], 1}));
  });
}

bool run_queues(Context& context, const Call& call) {
  const std::vector<std::string>& words = call.words;
  if (words.size() >= 3 && (words[0] == "create" || words[0] == "update"))
    return run_queue_declaration(context, call);
  if (!words.empty() && words[0] == "local")
    return answer_queue_survey(context, std::span(words).subspan(1), call.now,
                               queue_answer(call, json::to_json));
  if (call.is("list", 0)) {
    queue_operations.list(context, call.now, queue_answer(call, queue_lines));
  } else if (call.is("show", 1)) {
    queue_operations.show(context, words[1], call.now, queue_answer(call, queue_details));
  } else if (call.is("parked", 1)) {
    run_parked_of_queue(context, call);
  } else if (call.is("delete", 1)) {
    const Result<void> deleted = queue_operations.remove(context, words[1], call.now);
    deleted ? call.answer("ok\n", Json("ok")) : call.refuse(deleted.error().message);
  } else if (call.is("peek", 1) || call.is("peek", 2) || call.is("peek", 3)) {
    run_backlog(context, call, broker::BacklogAction::peek, BacklogOf::queue);
  } else if (call.is("purge", 1) || (call.is("purge", 2) && !words[2].empty())) {
    run_backlog(context, call, broker::BacklogAction::purge, BacklogOf::queue);
  } else if (call.is("requeue", 1) || (call.is("requeue", 2) && !words[2].empty())) {
    run_backlog(context, call, broker::BacklogAction::requeue, BacklogOf::queue);
  } else {
    return false;
  }
  return true;
}

constexpr Command queue_rows[] = {{"queues", queues_usage, run_queues, {}, "list,show,peek,parked"}};

}  // namespace

void peek_client(Context& context, const Call& call) {
  run_backlog(context, call, broker::BacklogAction::peek, BacklogOf::session);
}

std::span<const Command> queue_commands() {
  return queue_rows;
}

}  // namespace meshmq::admin
