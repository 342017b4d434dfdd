#pragma once
// What the command line and the API do with the declarations of streams.

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "admin/context/ask_nodes.hpp"
#include "admin/context/context.hpp"
#include "broker/contract/streams/stream_catalog.hpp"
#include "broker/explain.hpp"
#include "json/value.hpp"

namespace meshmq::admin {

/// Receives an operation's result once, perhaps before the operation returns.
using StreamDone = std::function<void(const Result<json::Value>&)>;

/// A stream's settings as JSON; queue_fields() is the reverse.
json::Value stream_view(const broker::StreamDefinition& stream);

void list_streams(Context& context, Now now, const StreamDone& done);
void show_stream(Context& context, const std::string& name, Now now, const StreamDone& done);
/// Succeeds once every running node routes messages to the stream.
void create_stream(Context& context, const broker::QueueFields& fields, Now now, const StreamDone& done);
void update_stream(Context& context, const std::string& name, const broker::QueueFields& fields, Now now,
                   const StreamDone& done);
/// Deletes the declaration and the messages of a stream.
Result<void> delete_stream(Context& context, const std::string& name, Now now);

/// A node answers with an object, unless the request has failed there.
void survey_stream_nodes(Context& context, const std::vector<std::string>& words, Now now,
                         NodesAnswered done);
/// This node's answer to `streams local ...`: docs/wire/streams-v1.md. Returns false for an unknown request.
bool answer_stream_survey(Context& context, std::span<const std::string> words,
                          const std::function<void(const json::Value&)>& done);

/// One step for each stream that stores the topic.
std::vector<broker::ExplainStep> explain_streams(Context& context, const std::string& topic);

}  // namespace meshmq::admin
