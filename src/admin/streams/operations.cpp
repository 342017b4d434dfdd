#include "admin/streams/operations.hpp"

#include <fmt/format.h>

#include "admin/queues/views.hpp"
#include "node/streams/stream_control.hpp"
#include "topic/filter.hpp"

namespace meshmq::admin {

namespace {

node::Declarations& stream_declarations(Context& context) {
  return context.control.streams().declarations();
}

json::Value stream_stats_view(const broker::StreamStats& stats, std::string_view node) {
  return json::Value::object({{"node", node},
                              {"messages", stats.messages},
                              {"bytes", stats.bytes},
                              {"readers", stats.readers},
                              {"first_ts", stats.first_ts},
                              {"last_ts", stats.last_ts},
                              {"trimmed", stats.trimmed},
                              {"skipped", stats.skipped},
                              {"overtaken", stats.overtaken}});
}

json::Value described_stream(Context& context, const broker::StreamDefinition& stream,
                             const NodeAnswers& stats) {
  json::Value view = stream_view(stream);
  view.set("configured", stream_declarations(context).is_configured(stream.name));
  for (const json::Value& of_node : stats.answers) {
    if (const json::Value* figures = of_node.find(stream.name)) view.set("stats", *figures);
  }
  return view;
}

void list_streams(Context& context, Now now, const QueueDone& done) {
  if (context.control.streams().catalog().all().empty()) return done(json::Value::list());
  survey_stream_nodes(context, {"stats"}, now, [&context, done](const NodeAnswers& stats) {
    json::Value views = json::Value::list();
    for (const auto& [name, stream] : context.control.streams().catalog().all())
      views.push(described_stream(context, stream, stats));
    done(views);
  });
}

void show_stream(Context& context, const std::string& name, Now now, const QueueDone& done) {
  const auto stream = stream_declarations(context).find(name);
  if (!stream) return done(tl::unexpected<Error>(stream.error()));
  survey_stream_nodes(context, {"stats"}, now, [&context, stream, done](const NodeAnswers& stats) {
    done(described_stream(context, *stream, stats));
  });
}

}  // namespace

constinit const DeclarationOperations stream_operations{"stream", stream_declarations, survey_stream_nodes,
                                                        list_streams, show_stream};

json::Value stream_view(const broker::StreamDefinition& stream) {
  const json::Value all = queue_view(stream);
  json::Value view = json::Value::object();
  for (const char* name : {"name", "topic_filter", "is_lastvalue", "data_retention_period", "limits"})
    view.set(name, all[name]);
  return view;
}

void survey_stream_nodes(Context& context, const std::vector<std::string>& words, Now now,
                         NodesAnswered done) {
  Survey survey{{"streams", "local"}, [&](const auto& take) { answer_stream_survey(context, words, take); }};
  survey.command.insert(survey.command.end(), words.begin(), words.end());
  survey_nodes(context, survey, now, warning_of_silence(context, std::move(done)));
}

bool answer_stream_survey(Context& context, std::span<const std::string> words,
                          const std::function<void(const json::Value&)>& done) {
  node::StreamControl& streams = context.control.streams();
  if (words.size() == 2 && words[0] == "await-route") {
    const auto answer = [done](const Result<void>& routed) {
      done(routed ? json::Value::object() : json::Value::null());
    };
    streams.await_route(context.await(answer), words[1]);
    return true;
  }
  if (words.size() != 1 || words[0] != "stats") return false;
  json::Value all = json::Value::object();
  for (const auto& [name, stats] : streams.stats()) all.set(name, stream_stats_view(stats, context.name));
  done(all);
  return true;
}

std::vector<broker::ExplainStep> explain_streams(Context& context, const std::string& topic) {
  std::vector<broker::ExplainStep> steps;
  for (const auto& [name, stream] : context.control.streams().catalog().all()) {
    if (!topic::matches(stream.filter, topic)) continue;
    steps.push_back({"stream", true,
                     fmt::format("'{}' stores it (data_retention_period = {})", name,
                                 broker::stream_fields_of(stream)["data_retention_period"])});
  }
  return steps;
}

}  // namespace meshmq::admin
