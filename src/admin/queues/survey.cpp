#include "admin/queues/survey.hpp"

#include <algorithm>

#include "admin/queues/views.hpp"
#include "base/quantity.hpp"
#include "node/queues/queue_control.hpp"
#include "rule/sql/json.hpp"

namespace meshmq::admin {

namespace {

/// In the order of broker::BacklogRequest::Action.
constexpr std::string_view backlog_actions[] = {"peek-session", "peek", "purge", "requeue", "await-route"};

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

}  // namespace

void survey_queue_stats(Context& context, Now now, QueueSurveyDone done) {
  survey_queue_nodes(context, {"stats"}, now, std::move(done));
}

void survey_backlog(Context& context, const broker::BacklogRequest& request, Now now, QueueSurveyDone done) {
  const std::string action(backlog_actions[static_cast<std::size_t>(request.action)]);
  survey_queue_nodes(context, {action, request.name, std::to_string(request.limit)}, now, std::move(done));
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
  if (words.size() != 3) return false;
  const auto* action = std::ranges::find(backlog_actions, words[0]);
  const std::int64_t limit = parse_integer(words[2]).value_or(-1);
  if (action == std::end(backlog_actions) || limit < 0) return false;
  const auto reply = std::make_shared<broker::BacklogReply>();
  const node::OperationId operation = context.await([&context, reply, done](const Result<void>&) {
    done(reply->found ? backlog_view(*reply, context.name) : rule::Value::null());
  });
  queues.ask(operation,
             {static_cast<broker::BacklogRequest::Action>(action - backlog_actions), words[1],
              static_cast<std::size_t>(limit)},
             reply, now);
  return true;
}

}  // namespace meshmq::admin
