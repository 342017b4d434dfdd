// `trace`: what happens to a client, a topic or an address; and why a message would arrive or not.

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "admin/commands/command.hpp"
#include "admin/commands/explain.hpp"
#include "admin/context/row.hpp"
#include "admin/operations/traces.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine trace_usage[] = {
    {"trace list", "List all traces started"},
    {"trace start client <ClientId> [<Name> [<Level>]]", "Trace a client on all nodes"},
    {"trace start topic  <Topic>    [<Name> [<Level>]]", "Trace a topic or topic filter"},
    {"trace start ip     <Address>  [<Name> [<Level>]]", "Trace an IP address"},
    {"trace start ... --for <Seconds>", "Set the duration (default: trace.duration)"},
    {"trace stop  client <ClientId>", "Stop tracing for a client"},
    {"trace stop  topic  <Topic>", "Stop tracing for a topic"},
    {"trace stop  ip     <Address>", "Stop tracing for an address"},
    {"trace log <Name>", "Print this node's log of a trace"},
    {"trace delete <Name>", "Delete a trace and its files on all nodes"},
    {"trace explain <ClientId> <Topic>", "Explain whether a client would receive a message, and why"},
    {"trace explain --rules <Topic>", "Explain only which rules and queues read a topic, and their backlogs"},
    {"trace explain ... --qos <QoS> --from <Node> --publisher <ClientId>",
     "Explain for a given QoS, source node and publisher"},
};
constexpr const char* bad_trace_kind = "the trace kind must be client, topic or ip";
constexpr std::size_t log_bytes_shown = 1024 * 1024;

std::optional<std::uint64_t> number_of(std::string_view word) {
  std::uint64_t value = 0;
  const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), value);
  if (error != std::errc() || end != word.data() + word.size()) return std::nullopt;
  return value;
}

/// Takes `--name value` out of the words; empty if it is not there.
std::string take_option(std::vector<std::string>& words, std::string_view name) {
  const auto at = std::find(words.begin(), words.end(), name);
  if (at == words.end() || at + 1 == words.end()) return {};
  std::string value = *(at + 1);
  words.erase(at, at + 2);
  return value;
}

/// 4.3 names a file: `log/joe.log` is the trace joe.
std::string trace_name(std::string file) {
  file.erase(0, file.rfind('/') + 1);
  if (file.ends_with(".log")) file.resize(file.size() - 4);
  return file;
}

void list_traces(Context& context, const Call& call) {
  const auto traces = context.control.watches().traces();
  std::string text;
  std::vector<Json> rows;
  for (const auto& [name, row] : traces) {
    const std::string path = context.host.records().trace_path(name);
    text += format_row("Trace({}={}, level={}, destination={}, name={}, status={}, end_at={})\n",
                       name_of(row.kind), row.value, to_string(row.level), path, name,
                       row.status(call.now.wall), format_datetime(row.end_at));
    rows.push_back(Json::object({{"name", name},
                                 {"type", name_of(row.kind)},
                                 {"value", row.value},
                                 {"level", to_string(row.level)},
                                 {"status", row.status(call.now.wall)},
                                 {"destination", path},
                                 {"end_at", row.end_at}}));
  }
  call.answer(text, Json::array(rows));
}

bool start_trace(Context& context, const Call& call) {
  std::vector<std::string> words = call.words;
  const std::string named = take_option(words, "--name");
  const std::string seconds = take_option(words, "--for");
  if (words.size() < 3 || words.size() > 5) return false;
  const auto kind = trace_kind_of(words[1]);
  if (!kind) return call.reject_argument(bad_trace_kind);
  const auto failed = [&](std::string_view why) {
    call.refuse(fmt::format("[error] trace {} {}: {}", name_of(*kind), words[2], why));
    return true;
  };
  node::TraceRow row{.kind = *kind, .value = words[2]};
  const auto level = words.size() == 5 ? log_level_of(words[4]) : LogLevel::debug;
  const auto duration = seconds.empty() ? 0 : number_of(seconds);
  if (!level)
    return failed(words[4] +
                  " is not a valid <Level>; expected debug, info, notice, warning, error or critical");
  if (!duration) return failed(seconds + " is not a valid value for --for; expected a number of seconds");
  row.level = *level;
  std::string name = !named.empty() ? named : words.size() > 3 ? trace_name(words[3]) : "";
  const auto limited = std::min<std::uint64_t>(*duration, UINT32_MAX);
  const auto started = start_trace(context, std::move(name), row, std::chrono::seconds(limited), call.now);
  if (!started) return failed(started.error().message);
  call.answer(fmt::format("trace {} {} successfully\n", name_of(*kind), words[2]),
              Json::object({{"name", *started}}));
  return true;
}

void stop(Context& context, const Call& call, broker::TraceKind kind) {
  const std::string& value = call.words[2];
  if (!stop_traces(context, kind, value, call.now)) {
    return call.refuse(
        fmt::format("[error] stop tracing {} {}: there is no such trace", name_of(kind), value));
  }
  call.answer(fmt::format("stop tracing {} {} successfully\n", name_of(kind), value), Json("ok"));
}

void remove_trace(Context& context, const Call& call) {
  if (!context.control.watches().remove(call.words[1], call.now))
    return call.refuse("[error] there is no trace " + call.words[1]);
  call.answer("ok\n", Json("ok"));
}

void show_log(Context& context, const Call& call) {
  const std::string& name = call.words[1];
  if (!context.control.watches().find(name)) return call.refuse("[error] there is no trace " + name);
  const Records& records = context.host.records();
  const std::uint64_t size = records.trace_bytes(name);
  const auto bytes =
      records.read_trace(name, size - std::min<std::uint64_t>(size, log_bytes_shown), log_bytes_shown);
  if (!bytes) return call.refuse("[error] " + bytes.error().message);
  call.answer(*bytes, Json::object({{"log", *bytes}}));
}

bool run_explain(Context& context, const Call& call) {
  std::vector<std::string> words = call.words;
  const std::string qos = take_option(words, "--qos");
  ExplainRequest request{.from = take_option(words, "--from"),
                         .publisher = take_option(words, "--publisher")};
  const bool good_qos = qos.empty() || qos == "0" || qos == "1" || qos == "2";
  if (!good_qos) return call.reject_argument("--qos must be 0, 1 or 2");
  if (words.size() != 3) return false;
  if (words[1] != "--rules") request.client_id = words[1];
  request.topic = words[2];
  if (!qos.empty()) request.qos = static_cast<mqtt::QoS>(qos[0] - '0');
  explain(context, request, call.now, [call](const Result<Explanation>& explanation) {
    if (!explanation) return call.refuse("[error] " + explanation.error().message);
    call.answer(explanation->text(), explanation->json());
  });
  return true;
}

bool run_trace(Context& context, const Call& call) {
  if (call.words.empty()) return false;
  if (call.is("list", 0)) {
    list_traces(context, call);
  } else if (call.words[0] == "start") {
    return start_trace(context, call);
  } else if (call.is("stop", 2)) {
    const auto kind = trace_kind_of(call.words[1]);
    if (!kind) return call.reject_argument(bad_trace_kind);
    stop(context, call, *kind);
  } else if (call.is("delete", 1)) {
    remove_trace(context, call);
  } else if (call.is("log", 1)) {
    show_log(context, call);
  } else if (call.words[0] == "explain") {
    return run_explain(context, call);
  } else {
    return explain_part(context, call);
  }
  return true;
}

constexpr Command trace_rows[] = {
    {"trace", trace_usage, run_trace, {}, "list,log,explain,explain-publish,explain-way,explain-delivery"}};

}  // namespace

std::span<const Command> trace_commands() {
  return trace_rows;
}

}  // namespace meshmq::admin
