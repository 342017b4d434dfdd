#include "admin/commands/every_node.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "admin/commands/command.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine on_node_usage[] = {
    {"on-node <Node> <Command>", "Run a command that changes nothing on another node of the cluster"},
};

/// A change would be missing from the audit log of the node that makes it.
bool relay_command(Context& context, const Call& call) {
  if (call.words.size() < 2) return false;
  const std::string& node = call.words[0];
  const RemoteCommand command{{call.words.begin() + 1, call.words.end()}, {call.json, call.caller_gone}};
  if (command.words[0] == "on-node" || !only_reads(command.words))
    return call.reject_argument("<Command> must be one that changes nothing");
  if (std::ranges::count(context.control.status().running_nodes, node) == 0) {
    call.refuse(node + " is not a running node of this cluster");
    return true;
  }
  run_on_node(context, node, command, call.now, [call, node](const Result<Answer>& answer) {
    if (!answer) return call.refuse(fmt::format("{} is not responding: {}", node, answer.error().message));
    call.done({answer->outcome, answer->text});
  });
  return true;
}

constexpr Command on_node_rows[] = {{"on-node", on_node_usage, relay_command, {}, "*"}};

}  // namespace

void run_on_node(Context& context, const std::string& node, const RemoteCommand& command, Now now,
                 const Context::PeerAnswered& done) {
  if (node != context.name) return context.ask_peer(node, command, now, done);
  CommandTable(context).run(command.words, command.options, now,
                            [done](Answer answer) { done(std::move(answer)); });
}

void run_on_nodes(Context& context, const std::vector<std::string>& nodes, const RemoteCommand& command,
                  Now now, const std::function<void(const AnswersByNode&)>& done) {
  const auto ask = [&](const std::string& node, auto take) {
    run_on_node(context, node, command, now, take);
  };
  ask_nodes<Answer>(nodes, ask, done);
}

void run_on_every_node(Context& context, const RemoteCommand& command, Now now,
                       const std::function<void(const AnswersByNode&)>& done) {
  run_on_nodes(context, context.control.status().running_nodes, command, now, done);
}

std::span<const Command> relay_commands() {
  return on_node_rows;
}

}  // namespace meshmq::admin
