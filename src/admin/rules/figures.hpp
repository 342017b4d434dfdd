#pragma once
// The counters of rules and the states of sinks, which each node has for itself, gathered from all nodes.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "admin/context/ask_nodes.hpp"
#include "admin/context/context.hpp"
#include "json/value.hpp"
#include "node/integration/integration.hpp"

namespace meshmq::admin {

inline node::Integration& integration_of(Context& context) {
  return context.control.integration();
}

/// This node's part of a request (docs/wire/call-v1.md); nothing if the words are none:
///  - `figures <RuleId>...`: {node, rules: their counters in that order, sinks}
///  - `reset <RuleId>`, `restart <ResourceId>`: {node}
///  - `discard <ResourceId>`: {node, discarded}
///  - the words of read_blocking_request(): {node, count, records, refusal}
std::optional<json::Value> answer_locally(Context& context, std::span<const std::string> words, Now now);
/// The same on all running nodes, as the command `rules local ...`. The answers are ordered by node.
void survey_rule_nodes(Context& context, const std::vector<std::string>& words, Now now, NodesAnswered done);

inline void gather_figures(Context& context, std::vector<std::string> rule_ids, Now now, NodesAnswered done) {
  rule_ids.insert(rule_ids.begin(), "figures");
  survey_rule_nodes(context, rule_ids, now, std::move(done));
}

/// The sum of an integer member over a list of objects.
std::int64_t sum_of(std::span<const json::Value> rows, std::string_view name);
/// One sink in all nodes' figures: sums, the worst state, the latest error, and `nodes`.
json::Value sink_summary(std::string_view id, const NodeAnswers& figures);

}  // namespace meshmq::admin
