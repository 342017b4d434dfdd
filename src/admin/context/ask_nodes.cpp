#include "admin/context/ask_nodes.hpp"

#include <algorithm>

#include "admin/context/context.hpp"
#include "json/json.hpp"

namespace meshmq::admin {

namespace {

void survey_peer(Context& context, const std::string& node, const Survey& survey, Now now,
                 const std::function<void(const json::Value&)>& take) {
  const auto answered = [&context, node, fallback = survey.fallback, now,
                         take](const Result<Answer>& answer) {
    if (answer && answer->outcome == Outcome::done)
      return take(json::parse_json(answer->text).value_or(json::Value()));
    if (answer && !fallback.empty()) return survey_peer(context, node, {fallback, nullptr}, now, take);
    take(json::Value());
  };
  context.ask_peer(node, {survey.command, {.json = true}}, now, answered);
}

}  // namespace

std::vector<std::string> running_nodes_local_first(const Context& context) {
  std::vector<std::string> nodes = context.control.status().running_nodes;
  std::erase(nodes, context.name);
  nodes.insert(nodes.begin(), context.name);
  return nodes;
}

bool NodeAnswers::all_objects() const {
  return unanswered.empty() && std::ranges::all_of(answers, &json::Value::is_object);
}

void survey_nodes(Context& context, const Survey& survey, Now now, NodesAnswered done) {
  const auto ask = [&](const std::string& node, const auto& take) {
    node == context.name ? survey.answer_locally(take) : survey_peer(context, node, survey, now, take);
  };
  const auto collect = [done = std::move(done)](NodeReplies<json::Value> replies) {
    NodeAnswers all;
    for (auto& [node, reply] : replies)
      reply && !reply->is_missing() ? all.answers.push_back(*std::move(reply))
                                    : all.unanswered.push_back(node);
    done(all);
  };
  ask_nodes<json::Value>(running_nodes_local_first(context), ask, collect);
}

NodesAnswered warning_of_silence(const Context& context, NodesAnswered done) {
  return [effect = context.effect(), done = std::move(done)](const NodeAnswers& all) {
    for (const std::string& node : all.unanswered)
      effect->note(node + " did not respond or runs an older version, so the result may be incomplete");
    done(all);
  };
}

}  // namespace meshmq::admin
