#pragma once
// Requests about queues and backlogs to all running nodes, as the command `queues local ...`.

#include <functional>
#include <span>

#include "admin/context/ask_nodes.hpp"
#include "admin/context/context.hpp"
#include "json/value.hpp"
#include "node/queues/messages.hpp"

namespace meshmq::admin {

/// For the words, see docs/wire/queues-v1.md. A node answers with an object, with null if it lacks the
/// backlog, or with false if its worker did not respond.
void survey_queue_nodes(Context& context, const std::vector<std::string>& words, Now now, NodesAnswered done);
void ask_queue_worker(Context& context, node::QueueRequest request, Now now,
                      const std::function<void(const json::Value&)>& done);

/// This node's part. False: the words are no request.
bool answer_queue_survey(Context& context, std::span<const std::string> words, Now now,
                         const std::function<void(const json::Value&)>& done);

}  // namespace meshmq::admin
