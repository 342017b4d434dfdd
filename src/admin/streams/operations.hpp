#pragma once
// What the command line and the API do with the declarations of streams.

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "admin/queues/operations.hpp"
#include "broker/contract/streams/stream_catalog.hpp"
#include "broker/explain.hpp"
#include "json/value.hpp"

namespace meshmq::admin {

extern const DeclarationOperations stream_operations;

/// A stream's settings as JSON; queue_fields() is the reverse.
json::Value stream_view(const broker::StreamDefinition& stream);

/// A node answers with an object, unless the request has failed there.
void survey_stream_nodes(Context& context, const std::vector<std::string>& words, Now now,
                         NodesAnswered done);
/// This node's answer to `streams local ...`: docs/wire/streams-v1.md. Returns false for an unknown request.
bool answer_stream_survey(Context& context, std::span<const std::string> words,
                          const std::function<void(const json::Value&)>& done);

/// One step for each stream that stores the topic.
std::vector<broker::ExplainStep> explain_streams(Context& context, const std::string& topic);

}  // namespace meshmq::admin
