#include "admin/queues/survey.hpp"

#include <algorithm>

#include "admin/queues/backlogs.hpp"
#include "admin/queues/views.hpp"
#include "node/queues/queue_control.hpp"
#include "rule/sql/json.hpp"

namespace meshmq::admin {

void survey_queue_nodes(Context& context, const std::vector<std::string>& words, Now now,
                        QueueSurveyDone done) {
  std::vector<std::string> peers = context.control.status().running_nodes;
  std::erase(peers, context.name);
  const auto take = [answers = std::make_shared<std::vector<rule::Value>>(), count = peers.size() + 1,
                     done = std::move(done)](const rule::Value& answer) {
    answers->push_back(answer);
    if (answers->size() == count) done(*answers);
  };
  RemoteCommand command{{"queues", "local"}, {.json = true}};
  command.words.insert(command.words.end(), words.begin(), words.end());
  for (const std::string& node : peers) {
    context.ask_peer(node, command, now, [take](const Result<Answer>& answer) {
      const bool good = answer && answer->outcome == Outcome::done;
      take(good ? rule::parse_json(answer->text).value_or(rule::Value()) : rule::Value());
    });
  }
  answer_queue_survey(context, words, now, take);
}

void ask_queue_worker(Context& context, node::QueueRequest request, Now now,
                      const std::function<void(const rule::Value&)>& done) {
  const auto reply = std::make_shared<broker::BacklogReply>();
  const node::OperationId operation = context.await([&context, reply, done](const Result<void>& answered) {
    if (!answered) return done(false);
    done(reply->found ? backlog_view(*reply, context.name) : rule::Value::null());
  });
  context.control.queues().ask(operation, std::move(request), reply, now);
}

bool answer_queue_survey(Context& context, std::span<const std::string> words, Now now,
                         const std::function<void(const rule::Value&)>& done) {
  node::QueueControl& queues = context.control.queues();
  if (words.size() == 1 && words[0] == "stats") {
    rule::Value all = rule::Value::object();
    for (const auto& [name, stats] : queues.stats())
      all.set(name, queue_stats_view(stats, context.name, now));
    done(all);
    return true;
  }
  if (words.size() != 2 || words[0] != "await-route") return answer_backlog_survey(context, words, now, done);
  ask_queue_worker(context, node::AwaitRoutes{words[1]}, now, done);
  return true;
}

}  // namespace meshmq::admin
