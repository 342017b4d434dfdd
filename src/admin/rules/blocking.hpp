#pragma once
// Listing, retrying and skipping the records that block the keys of a sink, on all nodes.

#include "admin/rules/figures.hpp"

namespace meshmq::admin {

/// Returns {count, records, unanswered}. A retry or skip answers when it has begun, and needs a record.
void ask_blocking(Context& context, const std::string& resource, const node::BlockingRequest& request,
                  Now now, std::function<void(const Result<json::Value>&)> done);

/// Reads `blocking|retry|skip <ResourceId> [<ClientId> [<RecordId>]]`. `skip` needs a client.
std::optional<node::BlockingRequest> read_blocking_request(std::span<const std::string> words);
/// Sets the members `count`, `records` and `refusal` of one node's answer.
void add_blocking_reply(json::Value& answer, const node::BlockingReply& reply);

}  // namespace meshmq::admin
