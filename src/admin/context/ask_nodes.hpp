#pragma once
// Sends one request to several nodes, and collects a reply or an error for each.

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"
#include "json/value.hpp"

namespace meshmq::admin {

class Context;

/// One entry for each node, in the order of the request. An error says why the node did not reply.
template <class Reply>
using NodeReplies = std::vector<std::pair<std::string, Result<Reply>>>;

/// Calls `ask(node, take)` for each node, which passes its Result<Reply> to `take` once, at any time. Calls
/// `done` once after the last reply, perhaps before it returns. To stop waiting, call the returned function:
/// the remaining nodes then count as silent.
template <class Reply, class Ask>
std::function<void()> ask_nodes(const std::vector<std::string>& nodes, const Ask& ask,
                                std::function<void(NodeReplies<Reply>)> done) {
  struct Round {
    std::function<void(NodeReplies<Reply>)> done;  ///< empty once it has been called
    std::size_t missing = 0;
    NodeReplies<Reply> replies{};
  };
  const auto round = std::make_shared<Round>(Round{std::move(done), nodes.size()});
  const auto finish = [round] {
    if (round->done) std::exchange(round->done, nullptr)(std::move(round->replies));
  };
  for (const std::string& node : nodes)
    round->replies.emplace_back(node, fail(Errc::timed_out, node + " is not responding"));
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    ask(nodes[i], [round, finish, i](Result<Reply> reply) {
      if (round->done) round->replies[i].second = std::move(reply);
      if (--round->missing == 0) finish();
    });
  }
  if (nodes.empty()) finish();
  return finish;
}

template <class Reply>
std::vector<std::string> silent_nodes(const NodeReplies<Reply>& replies) {
  std::vector<std::string> nodes;
  for (const auto& [node, reply] : replies) {
    if (!reply) nodes.push_back(node);
  }
  return nodes;
}

/// This node, and then the other running nodes by name.
std::vector<std::string> running_nodes_local_first(const Context& context);

/// A command that prints one node's part of a result as JSON.
struct Survey {
  std::vector<std::string> command;
  /// Answers instead of the command on this node. A missing value counts as no answer.
  std::function<void(const std::function<void(const json::Value&)>&)> answer_locally;
  /// For a node that rejects `command` because it runs an older version; empty: none.
  std::vector<std::string> fallback{};
};
struct NodeAnswers {
  std::vector<json::Value> answers{};     ///< in the order of running_nodes_local_first()
  std::vector<std::string> unanswered{};  ///< includes nodes that do not know the command

  /// Whether every node has answered with a JSON object.
  bool all_objects() const;
};
using NodesAnswered = std::function<void(const NodeAnswers&)>;

/// Runs the survey on all running nodes.
void survey_nodes(Context& context, const Survey& survey, Now now, NodesAnswered done);
/// Adds the silent nodes to the warnings of the current request, for results that have no field for them.
NodesAnswered warning_of_silence(const Context& context, NodesAnswered done);

}  // namespace meshmq::admin
