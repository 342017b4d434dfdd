#pragma once
// The objects of rule_endpoints.cpp and resource_endpoints.cpp, for the table of shapes.cpp.

#include "rest/contract/schema.hpp"

namespace meshmq::rest::rule_shapes {

inline constexpr Field configured = {"configured", "boolean",
                                     "Whether a configuration file defines it; it is then read-only"};
inline constexpr Field title = {"title", "Bilingual", ""};
inline constexpr Field description = {"description", "Bilingual", ""};
inline constexpr Field param_specs = {
    "params", "any", "By name: order, type, format, required, secret, default, enum, title, description"};

inline constexpr Field bilingual[] = {{"en", "string", ""}, {"zh", "string", "The same text"}};
inline constexpr Field rule[] = {
    {"id", "string", ""},
    {"for", "[string]", "The topics and events in FROM"},
    {"rawsql", "string", ""},
    {"dialect", "integer", "4: the SQL of EMQ X 4.3; 5: that of EMQX 5"},
    {"actions", "[RuleAction]", ""},
    {"on_action_failed", "string", "`continue` or `stop`"},
    {"enabled", "boolean", ""},
    {"created_at", "integer", "Unix time in milliseconds"},
    {"description", "string", ""},
    configured,
    {"problem", "string", "Why the rule does not run; empty if it does"},
    {"metrics", "[RuleMetrics]", ""},
    {"warnings", "[string]", "After saving: what is probably wrong with it", true},
};
inline constexpr Field rule_request[] = {
    {"rawsql", "string", "Required for a new rule", true},
    {"actions", "[RuleActionRequest]", "", true},
    {"id", "string", "Generated if omitted", true},
    {"dialect", "integer", "4 (default) or 5", true},
    {"on_action_failed", "string", "`continue` (default) or `stop`", true},
    {"enabled", "boolean", "", true},
    {"description", "string", "", true},
    holding(Holds::definitions, {"ctx", "any", "With `test=true`: the columns of the input", true}),
};
inline constexpr Field rule_metrics[] = {
    {"node", "string", ""},
    {"matched", "integer", "Messages and events that FROM matched"},
    {"passed", "integer", "Those that gave a result"},
    {"failed", "integer", "The sum of exception and no_result"},
    {"exception", "integer", "Those for which the statement failed"},
    {"no_result", "integer", "Those that WHERE or INCASE filtered out"},
    {"speed", "number", "Matches per second"},
    {"speed_max", "number", ""},
    {"speed_last5m", "number", ""},
    for_viewers(ForViewers::hidden, {"last_error", "string", ""}),
};
inline constexpr Field action[] = {
    {"id", "string", ""},
    {"name", "string", ""},
    holding(Holds::definitions, {"params", "any", "`$resource` names the resource"}),
    {"fallbacks", "[RuleAction]", "They run if this action fails"},
    {"metrics", "[ActionMetrics]", ""},
};
inline constexpr Field action_request[] = {
    {"name", "string", ""},
    holding(Holds::definitions, {"params", "any", "`$resource` names the resource", true}),
    {"fallbacks", "[RuleActionRequest]", "", true},
    {"id", "string", "Generated if omitted", true},
};
inline constexpr Field action_metrics[] = {
    {"node", "string", ""},
    {"taken", "integer", ""},
    {"success", "integer", "For a sink: records that the destination has accepted"},
    {"failed", "integer", ""}};
inline constexpr Field action_type[] = {{"name", "string", ""},
                                        {"app", "string", ""},
                                        {"category", "string", ""},
                                        {"for", "string", ""},
                                        {"types", "[string]", "The resource type that it needs, if any"},
                                        param_specs,
                                        title,
                                        description};
inline constexpr Field event[] = {{"event", "string", "Its name in FROM"},
                                  title,
                                  description,
                                  {"columns", "[string]", ""},
                                  {"test_columns", "any", "An example of `ctx`"},
                                  {"sql_example", "string", ""}};

inline constexpr Field resource_type[] = {
    {"name", "string", ""}, {"provider", "string", ""}, param_specs, title, description};
inline constexpr Field resource[] = {
    {"id", "string", ""},
    {"type", "string", ""},
    holding(Holds::definitions, {"config", "any", ""}),
    {"description", "string", ""},
    {"enabled", "boolean", "false: records are queued, but not sent"},
    {"created_at", "integer", "Unix time in milliseconds"},
    configured,
    {"warnings", "[string]", "What is probably wrong with it"},
    {"status", "any", "In lists, whether it is connected; for one resource, a list of {node, is_alive}",
     true},
};
inline constexpr Field resource_request[] = {
    {"type", "string", "Required for a new resource", true},
    holding(Holds::definitions,
            {"config", "any",
             "Replaces the whole config; a value that was shown as hidden keeps the stored one", true}),
    {"id", "string", "Generated if omitted", true},
    {"description", "string", "", true},
    {"enabled", "boolean", "", true},
};
inline constexpr Field resource_status[] = {{"is_alive", "boolean", "Whether it is connected"}};

inline constexpr Field state = {"state", "string",
                                "connected, connecting, failing, stopped, standby or undefined"};
inline constexpr Field backlog = {"backlog", "integer", "Records that have not been delivered"};
inline constexpr Field backlog_bytes = {"backlog_bytes", "integer", ""};
inline constexpr Field oldest = {"oldest_age_ms", "integer", "Age of the oldest of them"};
inline constexpr Field full = {"full", "boolean", "Whether the backlog is at max_backlog_bytes"};
inline constexpr Field dead_letters = {"dead_letters", "integer",
                                       "Stored dead letters; absent for an older node", true};
inline constexpr Field parked = {"parked", "ParkedKeys", "Absent for an older node", true};
inline constexpr Field parked_keys[] = {{"keys", "integer", ""},
                                        {"messages", "integer", "Without those that are being retried"},
                                        {"listed", "[ParkedKey]", "Up to 100 of the keys"}};
inline constexpr Field parked_key[] = {{"key", "string", "A client ID or a topic"},
                                       {"messages", "integer", ""},
                                       {"attempts", "integer", "Of its first message"},
                                       for_viewers(ForViewers::hidden, {"error", "string", ""})};
inline constexpr Field written = {"written", "integer", "Records that the destination has accepted"};
inline constexpr Field retried = {"retried", "integer", ""};
inline constexpr Field rejected = {"rejected", "integer",
                                   "Records that went to a fallback or the dead-letter topic"};
inline constexpr Field dropped = {
    "dropped", "integer",
    "Results of QoS 0 messages and events, while the backlog was full; dead letters over their limit"};
inline constexpr Field received = {"received", "integer", "Messages that a bridge has received"};
inline constexpr Field last_error = for_viewers(ForViewers::hidden, {"last_error", "string", ""});
inline constexpr Field last_error_at = {"last_error_at", "integer", "Unix time in milliseconds"};
inline constexpr Field sink[] = {{"id", "string", "ID of the resource"},
                                 {"type", "string", "Empty if the resource no longer exists"},
                                 state,
                                 backlog,
                                 backlog_bytes,
                                 oldest,
                                 full,
                                 dead_letters,
                                 parked,
                                 written,
                                 retried,
                                 rejected,
                                 dropped,
                                 received,
                                 last_error,
                                 last_error_at,
                                 {"rules", "[string]", "The rules that write to it"},
                                 {"nodes", "[SinkNode]", ""}};
inline constexpr Field sink_node[] = {{"node", "string", ""},
                                      {"lanes", "integer", "Lanes that this node runs"},
                                      state,
                                      backlog,
                                      backlog_bytes,
                                      oldest,
                                      full,
                                      dead_letters,
                                      parked,
                                      written,
                                      retried,
                                      rejected,
                                      dropped,
                                      received,
                                      last_error,
                                      last_error_at};
inline constexpr Field dead_letter[] = {
    {"id", "string", "ID of the record"},
    {"resource", "string", ""},
    {"rule_id", "string", ""},
    {"action_id", "string", ""},
    {"clientid", "string", ""},
    {"timestamp", "integer", "When the record was made, in Unix milliseconds"},
    {"error", "string", ""},
    {"record", "any", "What was sent; only its size if that exceeds 4 KB"}};
inline constexpr Field dead_letter_count[] = {{"count", "integer", "Number of dead letters"}};
inline constexpr Field blocking_record[] = {
    {"id", "string", "ID of the record"},
    {"clientid", "string", ""},
    {"timestamp", "integer", "When the record was queued, in Unix milliseconds"},
    {"attempts", "integer", ""},
    {"error", "string", "Absent for viewers", true},
    {"record", "any", "What was sent; empty if that exceeds 4 KB, and absent for viewers", true}};
inline constexpr Field blocking_records[] = {
    {"count", "integer", ""},
    {"records", "[V5BlockingRecord]", "Up to 100 of them"},
    {"unanswered", "[string]", "Nodes that did not respond or run an older version"}};
inline constexpr Field discarded[] = {{"discarded", "integer", "Number of records"}};

}  // namespace meshmq::rest::rule_shapes
