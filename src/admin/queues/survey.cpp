#include "admin/queues/survey.hpp"

#include "admin/queues/backlogs.hpp"
#include "admin/queues/views.hpp"
#include "node/queues/queue_control.hpp"

namespace meshmq::admin {

void survey_queue_nodes(Context& context, const std::vector<std::string>& words, Now now,
                        NodesAnswered done) {
  Survey survey{{"queues", "local"},
                [&](const auto& take) { answer_queue_survey(context, words, now, take); }};
  survey.command.insert(survey.command.end(), words.begin(), words.end());
  // Version 0.3 reports only all queues together.
  if (words.size() == 2 && words[0] == "stats") survey.fallback = {"queues", "local", "stats"};
  survey_nodes(context, survey, now, warning_of_silence(context, std::move(done)));
}

void ask_queue_worker(Context& context, node::QueueRequest request, Now now,
                      const std::function<void(const json::Value&)>& done) {
  const auto reply = std::make_shared<broker::BacklogReply>();
  const node::OperationId operation = context.await([&context, reply, done](const Result<void>& answered) {
    if (!answered) return done(false);
    done(reply->found ? backlog_view(*reply, context.name) : json::Value::null());
  });
  context.control.queues().ask(operation, std::move(request), reply, now);
}

bool answer_queue_survey(Context& context, std::span<const std::string> words, Now now,
                         const std::function<void(const json::Value&)>& done) {
  node::QueueControl& queues = context.control.queues();
  if ((words.size() == 1 || words.size() == 2) && words[0] == "stats") {
    json::Value all = json::Value::object();
    for (const auto& [name, stats] : words.size() == 1 ? queues.stats() : queues.stats(words[1]))
      all.set(name, queue_stats_view(stats, context.name, now));
    done(all);
    return true;
  }
  if (words.size() != 2 || words[0] != "await-route") return answer_backlog_survey(context, words, now, done);
  ask_queue_worker(context, node::AwaitRoutes{words[1]}, now, done);
  return true;
}

}  // namespace meshmq::admin
