#pragma once
// Runs a command on other nodes as on this one.

#include <functional>
#include <map>
#include <string>

#include "admin/context/context.hpp"

namespace meshmq::admin {

/// `node` may be this one. An error means that the transport failed, not the command.
void run_on_node(Context& context, const std::string& node, const RemoteCommand& command, Now now,
                 const Context::PeerAnswered& done);

/// Ordered by name, so that the result does not depend on which node asks or responds first.
using AnswersByNode = std::map<std::string, Result<Answer>>;
/// On all running nodes.
void run_on_every_node(Context& context, const RemoteCommand& command, Now now,
                       const std::function<void(const AnswersByNode&)>& done);

}  // namespace meshmq::admin
