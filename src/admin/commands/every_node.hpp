#pragma once
// Runs a command on other nodes as on this one.

#include <functional>
#include <string>

#include "admin/context/ask_nodes.hpp"
#include "admin/context/context.hpp"

namespace meshmq::admin {

/// `node` may be this one. An error means that the transport failed, not the command.
void run_on_node(Context& context, const std::string& node, const RemoteCommand& command, Now now,
                 const Context::PeerAnswered& done);

using AnswersByNode = NodeReplies<Answer>;
void run_on_nodes(Context& context, const std::vector<std::string>& nodes, const RemoteCommand& command,
                  Now now, const std::function<void(const AnswersByNode&)>& done);
/// On all running nodes, by name, so that the result does not depend on which node asks or responds first.
void run_on_every_node(Context& context, const RemoteCommand& command, Now now,
                       const std::function<void(const AnswersByNode&)>& done);

}  // namespace meshmq::admin
