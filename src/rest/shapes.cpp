// The objects that go in and out.

#include <algorithm>
#include <array>

#include "broker/contract/reports/traffic.hpp"
#include "rest/contract/schema.hpp"
#include "rest/openapi/rule_shapes.hpp"

namespace meshmq::rest {

namespace {

constexpr Field access_backend[] = {
    {"name", "string", "`mnesia` is the built-in database of users and ACL rules"},
    for_viewers(ForViewers::hidden, {"server", "string", "Server address and TLS status"}),
    {"state", "string", "`up` or `down`"},
    {"on_error", "string", "`deny` or `ignore`"},
    {"questions", "[string]", "Of `connect`, `superuser`, `rules`, `topic`"},
    {"allow", "integer", "Clients accepted"},
    {"deny", "integer", "Clients rejected"},
    {"unknown", "integer", "Clients not recognized and passed to the next backend"},
    {"failed", "integer", "Clients left without a result"},
    {"queries", "integer", "Queries sent to the backend"},
    {"cache_hits", "integer", "Lookups served from the cache"},
    {"coalesced", "integer", "Lookups merged into a query in progress"},
    {"errors", "integer", "Failed queries, including timeouts"},
    {"timeouts", "integer", ""},
    {"query_ms", "integer", "Total query time in milliseconds"},
    {"pending", "integer", "Queries running or queued"},
    {"cached", "integer", "Results in the cache"},
    for_viewers(ForViewers::hidden, {"last_error", "string", "Empty if there was none"}),
    {"last_error_at", "integer", "Unix time in milliseconds; 0 if no query has failed"},
};
constexpr Field access_chain[] = {{"node", "string", ""},
                                  {"zones", "[AccessZone]", "The default zone first"},
                                  {"backends", "[AccessBackend]", ""}};
constexpr Field access_client[] = {
    {"username", "string", "", true},
    holding(Holds::secret, {"password", "string", "", true}),
    {"clientid", "string", "Default: `meshmq-try`", true},
    {"peerhost", "string", "Default: 127.0.0.1", true},
    {"zone", "string", "Default: `external`", true},
};
constexpr Field access_findings[] = {
    {"node", "string", ""},
    {"clients", "integer", ""},
    {"subscriptions", "integer", ""},
    {"unchecked", "integer", "Subscriptions on which only a backend or the next login can decide"},
    {"suspended", "integer", "All suspended subscriptions; absent for an older node", true},
    {"resumed", "integer", "Suspended subscriptions that are allowed again; absent for an older node", true},
    {"examples", "[string]", "At most 20"},
    {"error", "string", "Why the node has no result; empty if it has one"},
};
constexpr Field access_forget[] = {
    {"username", "string", "", true}, {"clientid", "string", "", true}, {"all", "boolean", "", true}};
constexpr Field access_opinion[] = {
    {"name", "string", ""},       {"says", "string", "`allow`, `deny`, `unknown` or `failed`"},
    {"why", "string", ""},        {"question", "string", "The query, with secrets removed"},
    {"superuser", "boolean", ""}, {"rules", "[string]", "ACL rules; the first match applies"},
    {"ms", "integer", ""},
};
constexpr Field access_trial[] = {
    {"result", "string", "`allow`, `anonymous`, `deny` or `failed`; bans are not checked"},
    {"reason_code", "integer", "Of CONNACK"},
    {"backend", "string", "The backend that decided; empty if none did"},
    {"why", "string", ""},
    {"superuser", "boolean", ""},
    {"backends", "[AccessOpinion]", ""},
};
constexpr Field access_zone[] = {
    {"name", "string", ""},
    {"allow_anonymous", "boolean", ""},
    {"acl_nomatch", "string", "`allow` or `deny`"},
    {"auth_order", "[string]", ""},
    {"acl_order", "[string]", ""},
};

namespace live_shapes {
constexpr Field update[] = {
    {"type", "string", "`live`"},
    {"at", "integer", "Milliseconds since 1970"},
    {"node", "string", "The node that sent the update"},
    {"nodes", "[LiveNode]", "The nodes that answered"},
    {"stopped", "[string]", "Members that are not running"},
    {"unanswered", "[string]", "Nodes that did not answer"},
    {"partitions", "[[string]]", "The sides of a network partition"},
    {"apart", "[string]", "Nodes kept separate by `cluster.autoheal = off`"},
    {"recovery", "[RecoveryTask]", "What the nodes copy, buffer or wait for"},
    {"healed_at", "integer", "When the last partition healed, in milliseconds since 1970; 0: never"},
};
constexpr Field recovery_task[] = {
    {"node", "string", "The node that has the task"},
    {"task", "string", "`buffering`, `replaying`, `replicating`, `promoting`, `waiting` or `moving`"},
    {"peer", "string", "The node that the task concerns"},
    {"sessions_left", "integer", "0 if unknown"},
    {"bytes_left", "integer", "An estimate; 0 if unknown"},
    {"bytes_done", "integer", "0 if unknown"},
};
constexpr Field one_node[] = {
    {"node", "string", ""},
    {"version", "string", ""},
    {"uptime_s", "integer", ""},
    {"at", "integer", "The node's own time, in milliseconds since 1970"},
    {"connections", "integer", ""},
    {"sessions", "integer", ""},
    {"subscriptions", "integer", ""},
    {"topics", "integer", "Topic filters in the route table"},
    {"retained", "integer", "Retained messages"},
    {"delayed", "integer", "Delayed messages"},
    {"replicated_bytes", "integer", "Bytes of replicated tables sent to other nodes"},
    {"alarms", "integer", "Active alarms"},
    {"received", "integer", "The metric `messages.received`"},
    {"sent", "integer", "The metric `messages.sent`"},
    {"dropped", "integer", "The metric `messages.dropped`"},
    {"dropped_no_subscribers", "integer", "The metric `messages.dropped.no_subscribers`"},
    {"delivery_dropped", "integer", "The metric `delivery.dropped`"},
    {"bytes_received", "integer", "The metric `bytes.received`"},
    {"bytes_sent", "integer", "The metric `bytes.sent`"},
    {"forwarded", "integer", "The metric `messages.forward`"},
    {"forward_received", "integer", "The metric `messages.forward.received`"},
    {"load1", "number", "The machine's one-minute load average"},
    {"cpu_ms", "integer", "CPU time of the process"},
    {"cpu_ticks", "integer", "All CPU time of the machine, in clock ticks"},
    {"cpu_busy_ticks", "integer", "The part of `cpu_ticks` that was not idle"},
    {"memory_used", "integer", "Resident memory of the process, in bytes"},
    {"memory_total", "integer", "Memory of the machine, in bytes"},
    {"memory_available", "integer", "Available memory of the machine, in bytes"},
    {"links", "[LiveLink]", ""},
};
constexpr Field link[] = {
    {"node", "string", ""},
    {"forwarded", "integer", "Messages forwarded to that node"},
    {"rtt_us", "integer", "Round-trip time; absent until it has been measured", true},
};
}  // namespace live_shapes

constexpr Field dynsec_state[] = {
    {"enabled", "boolean", "auth.dynsec.enable on this node"},
    {"clients", "integer", ""},
    {"groups", "integer", ""},
    {"roles", "integer", ""},
    {"anonymous_group", "string", "Empty if there is none"},
    {"defaults", "DynsecDefaults", "What is allowed if no role decides"},
    {"commands", "integer", "Commands that this node has run since it started"},
    {"failed", "integer", "Those of them that returned an error"},
    {"over_limit", "integer", "Messages, commands and logins that a limit has refused on this node"},
};
constexpr Field dynsec_acl[] = {{"acltype", "string", ""},
                                {"topic", "string", ""},
                                {"priority", "integer", ""},
                                {"allow", "boolean", ""}};
constexpr Field dynsec_client[] = {
    {"username", "string", ""},        {"clientid", "string", "The only client ID that it may use", true},
    {"textname", "string", "", true},  {"textdescription", "string", "", true},
    {"disabled", "boolean", "", true}, {"roles", "[DynsecLink]", ""},
    {"groups", "[DynsecLink]", ""},
};
constexpr Field dynsec_defaults[] = {
    {"publishClientSend", "boolean", ""},
    {"publishClientReceive", "boolean", ""},
    {"subscribe", "boolean", ""},
    {"unsubscribe", "boolean", "Not enforced"},
};
constexpr Field dynsec_group[] = {
    {"groupname", "string", ""},   {"textname", "string", "", true}, {"textdescription", "string", "", true},
    {"roles", "[DynsecLink]", ""}, {"members", "integer", ""},
};
constexpr Field dynsec_link[] = {
    {"rolename", "string", "", true},
    {"groupname", "string", "", true},
    {"priority", "integer", "Default: -1", true},
};
constexpr Field dynsec_role[] = {
    {"rolename", "string", ""},
    {"textname", "string", "", true},
    {"textdescription", "string", "", true},
    {"allowwildcardsubs", "boolean", "Default: true", true},
    {"acls", "[DynsecAcl]", "In the order of their evaluation"},
};

namespace built_in_shapes {
constexpr Field for_clientid = {"clientid", "string", "", true};
constexpr Field for_username = {"username", "string", "", true};
constexpr Field for_all = {"all", "string", "`$all`; implied without `clientid` and `username`", true};
constexpr Field filter = {"topic", "string", "A topic filter; `eq a/#` matches only the literal filter"};
constexpr Field action = {"action", "string", "`pub`, `sub` or `pubsub`"};
constexpr Field verdict = {"access", "string", "`allow` or `deny`"};

constexpr Field acl_rule[] = {for_clientid, for_username, for_all, filter, action, verdict};
constexpr Field acl_rule_added[] = {
    for_clientid, for_username, for_all, filter, action, verdict, {"result", "string", "`ok`"}};
constexpr Field acl_list[] = {
    for_clientid, for_username, for_all, {"rules", "[AclListRule]", "The first match applies"}};
constexpr Field acl_list_rule[] = {
    {"permission", "string", "`allow` or `deny`"},
    {"action", "string", "`publish`, `subscribe` or `all`"},
    filter,
    {"qos", "[integer]", "Default: every level", true},
    {"retain", "boolean", "Default: either", true},
};
constexpr Field user_file[] = {
    holding(Holds::file, {"file", "string", "The bytes of a CSV or JSON file, in base64"}),
    {"type", "string", "`plain` (default) for passwords, or `hash`", true},
    {"hash_format", "string", "With `hash`. Default: `auth.mnesia.import_hash`", true},
    {"overwrite", "boolean", "Replace existing users. Default: false", true},
};
constexpr Field user_file_report[] = {
    {"added", "integer", ""},
    {"replaced", "integer", ""},
    {"skipped", "integer", "Users that already exist"},
    {"remark", "string", "Not empty if `auth.mnesia.bulk_threshold` has applied"},
};
}  // namespace built_in_shapes

namespace diagnosis_shapes {
constexpr Field checkup[] = {
    {"checked", "[string]", "The nodes that were checked"},
    {"findings", "[Finding]", "The most severe first"},
    {"last_backup_age", "integer", "Seconds since the last backup; absent if there was none", true},
};

constexpr Field finding[] = {
    {"id", "string", "Name of the check or alarm"}, {"severity", "string", "serious, warning or advice"},
    {"nodes", "[string]", "The affected nodes"},    {"message", "string", "Human-readable"},
    {"remedy", "string", "Human-readable"},
};

constexpr Field history[] = {
    {"connections", "[EndedConnection]", "The latest first"},
    {"unanswered", "[string]", "Nodes that did not respond, or run an older version"},
};

constexpr Field connection[] = {
    {"node", "string", ""},
    {"peername", "string", "Address and port"},
    {"connected_at", "integer", "Milliseconds since 1970"},
    {"disconnected_at", "integer", "Milliseconds since 1970"},
    {"reason", "string", "As in the event client.disconnected, such as keepalive_timeout"},
    {"detail", "string", "Human-readable; may be empty"},
};
}  // namespace diagnosis_shapes

namespace history_shapes {
constexpr Field all_nodes[] = {
    {"at", "integer", "Start of the last interval, in milliseconds since 1970"},
    {"interval_ms", "integer", ""},
    {"nodes", "[RateSeries]", ""},
};
constexpr Field one_node[] = {
    {"node", "string", ""},
    {"connections", "[number|null]", "The last count in each interval"},
    {"subscriptions", "[number|null]", "The last count in each interval"},
    {"topics", "[number|null]", "The last count in each interval"},
    {"received", "[number|null]", "Mean messages per second"},
    {"sent", "[number|null]", "Mean messages per second"},
    {"dropped", "[number|null]", "Mean messages per second"},
    {"forwarded", "[number|null]", "Mean messages per second"},
    {"bytes_received", "[number|null]", "Mean bytes per second"},
    {"bytes_sent", "[number|null]", "Mean bytes per second"},
};
}  // namespace history_shapes

namespace import_shapes {
constexpr Field file_name[] = {
    {"filename", "string", "Name of an export file on this node"},
    {"env", "any", "Overrides fields of the file, such as `auth.mnesia.as` for EMQ X before 4.3", true},
    {"dry_run", "boolean", "Only report what would change", true},
    {"add_only", "boolean", "Keep the entries that exist", true},
};
constexpr Field data_import[] = {
    {"imported", "counters", "Imported rows, by section"},
    {"notes", "[string]", "Skipped entries, with the reason"},
    {"remarks", "[string]", "Informational messages"},
    {"changes", "[DataImportChange]", "The entries that differ from those of the cluster"},
};
constexpr Field change[] = {
    {"action", "string", "add, replace, or keep if `add_only` prevents a replacement"},
    {"section", "string", "Section of the export"},
    {"count", "integer", "Number of entries"},
    {"names", "[string]", "The first 1,000 of them"},
};
}  // namespace import_shapes

namespace listener_shapes {
constexpr Field listener[] = {
    {"protocol", "string", "mqtt:tcp, http:dashboard, ..."},
    {"listen_on", "string", "Address and port; only the port for HTTP listeners"},
    {"identifier", "string", "Absent for HTTP listeners", true},
    {"acceptors", "integer", ""},
    {"max_conns", "integer", ""},
    {"current_conns", "integer", ""},
    {"shutdown_count", "counters|[any]", "Closed connections by reason; an empty list if there are none"},
    {"running", "boolean", "false if the listener is stopped; absent while it runs", true},
    {"certificates", "[ListenerCertificate]", "On request, for TLS listeners", true},
};
constexpr Field certificate[] = {
    {"key", "string", "The listener's key that names the file, such as certfile"},
    {"path", "string", ""},
    {"names", "[string]", "The host names of a certfile"},
    {"expires_at", "integer", "The earliest expiry in the file, in seconds since 1970"},
};
}  // namespace listener_shapes

namespace refusal_shapes {
constexpr Field refusal[] = {
    {"node", "string", "Node that refused"},
    {"clientid", "string", "Empty if the client has sent none"},
    {"username", "string", ""},
    {"peername", "string", "Address and port"},
    {"kind", "string", "connect, disconnect, publish, subscribe, delivery or throttle"},
    {"topic", "string", "Topic or filter, if known"},
    {"reason", "string", "Human-readable, naming the ACL rule or configuration key"},
    {"count", "integer", "Occurrences; the other fields describe the latest"},
    {"first_at", "integer", "Milliseconds since 1970"},
    {"last_at", "integer", "Milliseconds since 1970"},
};
}  // namespace refusal_shapes

namespace tap_shapes {
constexpr Field batch[] = {
    {"node", "string", ""},
    {"state", "string",
     "complete; sampled: a limit was reached; opened: by this request; refused: too many taps are open; "
     "unsupported: an older node"},
    {"skipped", "integer", "Matching messages that no sample stands for"},
    {"samples", "[TapSample]", "A topic may appear more than once"},
};
constexpr Field sample[] = {
    {"topic", "string", ""},
    {"count", "integer", "The messages that it stands for"},
    {"at", "integer", "Milliseconds since 1970"},
    {"qos", "integer", ""},
    {"retain", "boolean", ""},
    {"from_clientid", "string", ""},
    {"payload_size", "integer", ""},
    for_viewers(
        ForViewers::verbatim,
        {"payload", "string", "Base64 of at most 4096 bytes. Viewers get only retained payloads.", true}),
};
}  // namespace tap_shapes

constexpr Field role = {"role", "string", "`administrator`, `viewer`, or for a key `publisher`"};
constexpr Field next_role = {"role", "string", "`administrator`, `viewer`, or for a key `publisher`", true};
constexpr Field first_role = {"role", "string",
                              "`administrator` (default), `viewer`, or for a key `publisher`", true};
constexpr Field administrator[] = {
    {"username", "string", ""}, {"tags", "string", "Free-form description"}, role};
constexpr Field application[] = {
    {"app_id", "string", ""},
    holding(Holds::secret, {"secret", "string", ""}),
    {"name", "string", ""},
    {"desc", "string", ""},
    {"status", "boolean", "Whether the application is enabled"},
    {"expired", "integer|string", "Expiry as Unix time in seconds; `undefined`: never"},
    role,
};
constexpr Field application_change[] = {
    {"name", "string", "", true},
    {"desc", "string", "", true},
    {"status", "boolean", "Whether the application is enabled", true},
    {"expired", "integer", "Expiry as Unix time in seconds; 0: never", true},
    next_role,
};
constexpr Field new_application[] = {
    {"app_id", "string", ""},
    holding(Holds::secret, {"secret", "string", "Generated if omitted", true}),
    {"name", "string", "", true},
    {"desc", "string", "", true},
    {"status", "boolean", "Whether the application is enabled", true},
    {"expired", "integer", "Expiry as Unix time in seconds; 0: never", true},
    first_role,
};
constexpr Field new_administrator[] = {{"username", "string", ""},
                                       holding(Holds::secret, {"password", "string", ""}),
                                       {"tags", "string", "Free-form description", true},
                                       first_role};
constexpr Field administrator_change[] = {
    {"tags", "string", "Free-form description", true},
    holding(Holds::secret, {"password", "string", "New password", true}),
    next_role};
constexpr Field client_quota[] = {{"conn_messages_routing", "string", "Such as `100,1s`"}};
constexpr Field client_rates[] = {{"conn_messages_in", "string", "Such as `100,10s`", true},
                                  {"conn_bytes_in", "string", "Such as `100KB,10s`", true}};
constexpr Field ban[] = {
    {"as", "string", "clientid, username, peerhost, clientid_re, username_re or peerhost_net"},
    {"who", "string", ""},
    {"by", "string", "Who created the ban"},
    {"reason", "string", ""},
    {"at", "integer", "Unix time in seconds"},
    {"until", "integer|string", "Expiry as Unix time in seconds; `infinity`: permanent"},
};
constexpr Field new_ban[] = {
    {"as", "string", "clientid, username, peerhost, clientid_re, username_re or peerhost_net"},
    {"who", "string", "A client ID, username, IP address, regular expression or network"},
    {"by", "string", "Who creates the ban", true},
    {"reason", "string", "", true},
    {"at", "integer", "Unix time in seconds; default: now", true},
    {"until", "integer", "Expiry as Unix time in seconds; 0: permanent; default: in five minutes", true},
};
constexpr Field client_id[] = {{"clientid", "string", ""}, {"is_superuser", "boolean", "", true}};
constexpr Field new_client_id[] = {{"clientid", "string", ""},
                                   holding(Holds::secret, {"password", "string", ""})};
constexpr Field audit_entry[] = {
    {"at", "integer", "Unix time in milliseconds"},
    {"node", "string", "Node that executed the action"},
    {"who", "string", "Application, dashboard user or calling Erlang node"},
    {"from", "string", "Address, or `command line`"},
    {"action", "string", "The command, or method and path"},
    {"detail", "string", "Arguments or request body, with secrets removed"},
    {"result", "string", "`ok`, or the error"},
};
constexpr Field delivery_explanation[] = {
    {"steps", "[ExplainStep]", "The checks, in the order that a message passes them"},
    {"verdict", "string", "Summary of the outcome"},
};
constexpr Field explain_delivery[] = {
    {"clientid", "string", "The receiving client; without one, only rules and sinks are explained", true},
    {"topic", "string", "Topic of the message"},
    {"qos", "integer", "0, 1 or 2", true},
    {"node", "string", "Node where the message is published; default: the publisher's, or this node", true},
    {"publisher", "string", "Client ID of the publisher, whose ACL is checked", true},
};
constexpr Field explain_step[] = {
    {"step", "string", "What was checked: topic, access, rule, sink, route, session, subscription, queue..."},
    {"node", "string", "Node that made the check"},
    {"ok", "boolean", "false if the message is dropped at this step"},
    {"warning", "boolean", "true if it passes, but something needs attention or could not be checked"},
    {"text", "string", "Human-readable result, naming the relevant configuration key"},
};
constexpr Field new_trace[] = {
    {"name", "string", "Generated if omitted", true},
    {"type", "string", "clientid, topic or ip_address"},
    {"value", "string", "Client ID, topic filter or IP address", true},
    {"clientid", "string", "Alias of value, as in EMQ X 4.4", true},
    {"topic", "string", "Alias of value, as in EMQ X 4.4", true},
    {"ip_address", "string", "Alias of value, as in EMQ X 4.4", true},
    {"level", "string", "debug, or info to omit the events of individual messages", true},
    {"duration", "integer", "Seconds; default: trace.duration", true},
};
constexpr Field slow_subscription[] = {
    {"clientid", "string", ""},
    {"topic", "string", ""},
    {"node", "string", "Node that the client is connected to"},
    {"latency_ms", "integer", "Latency of the last slow delivery"},
    {"last_update", "integer", "Unix time in milliseconds"},
};
constexpr Field topic_metrics[] = {
    {"topic", "string", ""},
    {"create_time", "integer", "When counting began, as Unix time in milliseconds"},
    {"metrics", "any", "`messages.in.count`, `messages.in.rate` and so on: in, out, dropped, by QoS"},
};
constexpr Field topic_name[] = {{"topic", "string", "A topic name, without wildcards"}};
constexpr Field trace[] = {
    {"name", "string", ""},
    {"type", "string", "clientid, topic or ip_address"},
    {"value", "string", ""},
    {"level", "string", ""},
    {"status", "string", "waiting, running or stopped"},
    {"start_at", "integer", "Unix time in milliseconds"},
    {"end_at", "integer", "Unix time in milliseconds"},
    {"log_size", "counters", "Size of the trace log on each node, in bytes"},
};
constexpr Field trace_log[] = {
    {"node", "string", "Node that wrote these lines"},
    {"position", "integer", "Offset for the next request"},
    {"items", "string", "Log lines"},
};
constexpr Field username[] = {{"username", "string", ""}, {"is_superuser", "boolean", "", true}};
constexpr Field new_username[] = {{"username", "string", ""},
                                  holding(Holds::secret, {"password", "string", ""})};
constexpr Field new_password[] = {holding(Holds::secret, {"password", "string", ""})};
constexpr Field password[] = {{"username", "string", ""}, holding(Holds::secret, {"password", "string", ""})};
constexpr Field password_change[] = {holding(Holds::secret, {"old_pwd", "string", ""}),
                                     holding(Holds::secret, {"new_pwd", "string", ""})};
constexpr Field secret[] = {holding(Holds::secret, {"secret", "string", "Secret of the new application"})};
constexpr Field token[] = {
    holding(Holds::secret, {"token", "string", "For `Authorization: Bearer`"}),
    {"expires_in", "integer", "Seconds"},
    {"change_password", "boolean", "true if the password must be changed before any other request"},
    role,
};
constexpr Field config_entry[] = {
    {"key", "string", ""},
    {"value", "string", "In configuration file syntax; empty: unset; `******`: a secret"},
    {"default", "string", ""},
    {"type", "string", "flag, boolean, integer, number, duration, size, percent, word, address, string"},
    {"unit", "string", "Accepted units, separated by `|`"},
    {"expects", "string", "Human-readable description of the accepted values"},
    {"hot", "boolean", "Whether a change takes effect without a restart"},
    {"effect", "string", "Human-readable description of when a change takes effect"},
    {"scope", "string", "node, zone or listener"},
    {"group", "string", "mqtt, zone, cluster, ..."},
    {"help", "string", "Description of the key"},
    {"source", "string", "Source of the value, or `default`"},
    {"editable", "boolean",
     "false if the key can only be set in the configuration file, or is set by the environment or --set"},
    {"pending", "string", "Value after the next restart, if different", true},
    {"overrides", "string", "Line of the configuration file whose value is overridden", true},
};
constexpr Field config_change[] = {
    {"key", "string", "Empty if the result applies to the whole request"},
    {"node", "string", ""},
    {"result", "string",
     "changed; restart (takes effect after a restart); refused; later (the node is unreachable); overridden "
     "(a saved value applies instead)"},
    {"message", "string", "Human-readable text"},
};
constexpr Field config_changes[] = {
    holding(Holds::settings,
            {"changes", "any", "An object of keys and values; an empty or null value removes the override"}),
    {"cluster", "boolean", "Apply the changes on all nodes", true},
};
constexpr Field config_live_changes[] = {config_changes[0]};
constexpr Field config_test[] = {
    {"group", "string", "Such as `auth.pgsql`, `listener.ssl.devices` or `exhook.server.audit`"},
    config_changes[0],
    {"username", "string", "For a backend to look up", true},
    holding(Holds::secret, {"password", "string", "", true}),
};
constexpr Field acl_file_text[] = {{"rules", "string", "In EMQ X or mosquitto format"}};
constexpr Field access_preview[] = {
    holding(Holds::secret,
            {"command", "[string]", "The words of a command of meshmq_ctl, such as `user`, `del`, `ann`"})};
constexpr Field alarm[] = {
    {"name", "string", ""},
    {"message", "string", "Human-readable text"},
    {"details", "any", "An object"},
    {"activated", "boolean", "Whether the alarm is active"},
    {"activate_at", "integer", "Unix time in microseconds"},
    {"deactivate_at", "integer|string", "Unix time in microseconds, or `infinity` while the alarm is active"},
};
constexpr Field alarm_name[] = {{"node", "string", "Node of the alarm"}, {"name", "string", ""}};
constexpr Field broker[] = {
    {"node", "string", ""},
    {"node_status", "string", "Running"},
    {"version", "string", ""},
    {"sysdescr", "string", "MeshMQ Broker"},
    {"otp_release", "string", "For compatibility; MeshMQ does not use Erlang/OTP"},
    {"uptime", "string", "4 hours, 21 minutes, 19 seconds"},
    {"datetime", "string", "Local time of the node"},
};
constexpr Field client_state[] = {
    {"node", "string", "Node that holds the connection or the session"},
    {"clientid", "string", ""},
    {"username", "string", "`undefined` if there is none"},
    {"ip_address", "string", ""},
    {"port", "integer", ""},
    {"proto_name", "string", "MQTT, or MQIsdp for version 3.1"},
    {"proto_ver", "integer", "3, 4 or 5"},
    {"connected", "boolean", ""},
    {"connected_at", "string", "Local time, `2021-07-28 16:15:39`"},
    {"disconnected_at", "string", "Absent while the client is connected", true},
    {"created_at", "string", "When the session was created"},
    {"clean_start", "boolean", ""},
    {"keepalive", "integer", "Seconds"},
    {"expiry_interval", "integer", "Session expiry interval in seconds"},
    {"zone", "string", ""},
    {"is_bridge", "boolean", ""},
    {"mountpoint", "string", "`undefined` if there is none"},
    {"subscriptions_cnt", "integer", ""},
    {"max_subscriptions", "integer", "0: unlimited"},
    {"inflight", "integer", "Messages sent and not yet acknowledged"},
    {"max_inflight", "integer", ""},
    {"awaiting_rel", "integer", "Received QoS 2 messages awaiting PUBREL"},
    {"max_awaiting_rel", "integer", "0: unlimited"},
    {"mqueue_len", "integer", "Queued messages"},
    {"max_mqueue", "integer", "0: unlimited"},
    {"kept", "string",
     "Durability of the session. copy: replicated, survives the loss of its node; disk: survives a crash; "
     "memory: neither"},
    {"copies_at", "string", "Nodes that hold a replica of the session"},
    {"mqueue_dropped", "integer", "Messages dropped because the queue was full"},
};
constexpr Field client_as_process[] = {
    {"heap_size", "integer", "For compatibility; always 0"},
    {"reductions", "integer", "0"},
    {"mailbox_len", "integer", "0"},
};
constexpr auto client = [] {
  using meshmq::broker::packet_counters;
  using meshmq::broker::socket_counters;
  constexpr std::size_t counter_count = std::size(packet_counters) + std::size(socket_counters);
  std::array<Field, std::size(client_state) + counter_count + std::size(client_as_process)> fields{};
  Field* next = std::copy(std::begin(client_state), std::end(client_state), fields.data());
  for (const auto& counter : packet_counters) *next++ = {counter.name, "integer", counter.help};
  for (const auto& counter : socket_counters) *next++ = {counter.name, "integer", counter.help, true};
  std::copy(std::begin(client_as_process), std::end(client_as_process), next);
  return fields;
}();
constexpr Field cluster[] = {
    {"running_nodes", "[string]", ""},
    {"stopped_nodes", "[string]", ""},
    {"partitions", "[[string]]", "During a network partition: the differing views of the running nodes",
     true},
    {"apart", "[string]", "Reachable nodes that await `cluster heal` (cluster.autoheal = off)", true},
    {"missing", "[string]", "Nodes unreachable for longer than cluster.autoclean without a clean shutdown",
     true},
    {"obstacles", "[Obstacle]", "Unreachable members, with the reason", true},
    {"recovery", "[RecoveryTask]", "What the nodes copy, buffer or wait for", true},
};
constexpr Field obstacle[] = {
    {"node", "string", ""},
    {"messages_only", "boolean", "The control connection works, but message forwarding does not"},
    {"error", "string", ""},
    {"detail", "string", "Error details, including the address"},
};
constexpr Field delayed_message[] = {
    {"id", "string", ""},
    {"topic", "string", ""},
    {"qos", "integer", ""},
    {"from_clientid", "string", "Client ID of the publisher"},
    {"payload_size", "integer", "Bytes"},
    {"node", "string", "Node that will publish the message"},
    {"expected_at", "string", "Scheduled time, in the node's local time"},
};
constexpr Field found_node[] = {{"node", "string", ""},
                                {"standing", "string", "Membership status of the node"}};
constexpr Field discovery[] = {
    {"provider", "string", "The value of cluster.discovery"},
    {"asked_at", "integer", "Unix time in milliseconds; 0: never"},
    {"answered_at", "integer", ""},
    {"error", "string", ""},
    {"acted_at", "integer", ""},
    {"action", "string", ""},
    {"found", "[FoundNode]", ""},
};
constexpr Field endpoint[] = {
    {"name", "string", ""}, {"method", "string", ""}, {"path", "string", ""}, {"descr", "string", ""}};
constexpr Field explanation[] = {
    {"routes", "[Route]", "Each of these nodes receives the message once"},
    {"groups", "[GroupRoute]", "One member of each shared group receives the message"},
    {"away", "[Route]", "Unreachable nodes; QoS 1 and 2 messages are buffered for them"},
    {"subscribers", "any", "Per node: the matching subscriptions, or the error"},
};
constexpr Field group_route[] = {
    {"group", "string", "`$share/<group>/<filter>`"},
    {"node", "string", ""},
    {"online", "integer", "Members connected to that node"},
    {"members", "integer", ""},
};
constexpr Field heal[] = {
    {"id", "integer|string", ""},
    {"split_view", "[[string]]", "The sets of nodes that could reach each other"},
    {"coordinator", "string", ""},
    {"split_at", "integer", "Unix time in milliseconds"},
    {"met_at", "integer", ""},
    {"healed_at", "integer", ""},
    {"merged", "any", "Per node: rows, shared_rows, sessions"},
};
constexpr Field healing[] = {{"nodes", "[string]", ""}};
constexpr Field health[] = {{"node", "string", ""}, {"status", "string", "ok or ready"}};
constexpr Field node[] = {
    {"node", "string", ""},
    {"node_status", "string", "Running"},
    {"version", "string", ""},
    {"otp_release", "string", "For compatibility; MeshMQ does not use Erlang/OTP"},
    {"uptime", "string", ""},
    {"connections", "integer", ""},
    {"load1", "string", "Load average of the machine"},
    {"load5", "string", ""},
    {"load15", "string", ""},
    {"max_fds", "integer", ""},
    {"memory_total", "string|integer",
     "Memory of the machine: text such as `118.27M` in lists, bytes for a single node"},
    {"memory_used", "string|integer", "Memory used by the process"},
    {"process_available", "integer", "0: unlimited"},
    {"process_used", "integer", "Threads"},
};
constexpr Field module_info[] = {
    {"name", "string", "As in EMQ X"},
    {"description", "string", ""},
    {"active", "boolean", ""},
};
constexpr Field node_alarms[] = {{"node", "string", ""}, {"alarms", "[Alarm]", ""}};
constexpr Field node_listeners[] = {{"node", "string", ""}, {"listeners", "[Listener]", ""}};
constexpr Field node_metrics[] = {{"node", "string", ""}, {"metrics", "counters", ""}};
constexpr Field node_modules[] = {{"node", "string", ""}, {"modules", "[Module]", ""}};
constexpr Field node_name[] = {{"node", "string", "`name@host`"}};
constexpr Field node_plugins[] = {{"node", "string", ""}, {"plugins", "[Module]", ""}};
constexpr Field node_stats[] = {{"node", "string", ""}, {"stats", "counters", ""}};
constexpr Field outcome[] = {
    {"code", "integer", "0 on success"},
    {"topic", "string", "The topic as given in the request"},
    {"clientid", "string", "", true},
    {"message", "string", "Error message, on failure", true},
};
constexpr Field publish[] = {
    {"topic", "string", "Either topic or topics is required", true},
    {"topics", "string", "Comma-separated topics", true},
    {"payload", "any", "A string; any other JSON value is published serialized", true},
    {"encoding", "string", "plain or base64", true},
    {"qos", "integer", "0, 1 or 2", true},
    {"retain", "boolean", "", true},
    {"clientid", "string", "Client ID to record as the publisher", true},
};
constexpr Field rate[] = {{"rate", "integer", "Clients per second; default: cluster.evacuation_rate", true}};
constexpr Field shedding[] = {
    {"state", "string", "off, running or done"},
    {"begun_at", "integer", "Unix time in milliseconds", true},
    {"rate", "integer", "Clients per second", true},
    {"sent_away", "integer", "Clients disconnected so far", true},
    {"connections", "integer", "Remaining connections", true},
    {"connections_at_start", "integer", "", true},
    {"sessions", "integer", "Evacuation only: remaining sessions", true},
    {"sessions_moved", "integer", "Sessions handed over to other nodes", true},
    {"loads", "counters", "Connections of the other nodes", true},
};
constexpr Field retained_message[] = {
    {"topic", "string", ""},
    {"qos", "integer", ""},
    {"from_clientid", "string", "Client ID of the publisher"},
    {"payload_size", "integer", "Bytes"},
    {"publish_at", "string", "Local time"},
    for_viewers(ForViewers::verbatim, {"payload", "string", "Base64", true}),
};
constexpr Field route[] = {{"topic", "string", "A topic or filter"}, {"node", "string", ""}};
constexpr Field stopped_node[] = {
    {"name", "string", ""}, {"node", "string", ""}, {"node_status", "string", "Stopped"}};
constexpr Field subscribe[] = {
    {"clientid", "string", "ID of a connected client"},
    {"topic", "string", "Either topic or topics is required", true},
    {"topics", "string", "Comma-separated topics", true},
    {"qos", "integer", "0, 1 or 2", true},
};
constexpr Field subscription[] = {
    {"node", "string", ""},
    {"clientid", "string", ""},
    {"topic", "string", "The filter as subscribed, `$share/<group>/` included"},
    {"qos", "integer", ""},
};
constexpr Field unsubscribe[] = {
    {"clientid", "string", "ID of a connected client"},
    {"topic", "string", "Either topic or topics is required", true},
    {"topics", "string", "Comma-separated topics", true},
};
constexpr Field verification[] = {
    {"nodes", "[string]", "Nodes that were compared"},
    {"silent", "[string]", "Running nodes that did not respond"},
    {"differences", "[string]", "Human-readable differences; the affected rows are resynchronized"},
    {"busy", "[string]", "Tables that changed too quickly to be compared"},
    {"rows", "integer", ""},
    {"shared_rows", "integer", ""},
    {"copies", "integer", "Session replicas that were compared with their primaries"},
    {"copied_rows", "integer", ""},
};

constexpr Field exported_file[] = {
    {"filename", "string", ""},
    {"size", "integer", "Bytes"},
    {"created_at", "string", ""},
    {"node", "string", "Node that stores the file"},
};
constexpr Field exported_data[] = {{"filename", "string", ""},
                                   holding(Holds::file, {"file", "object", "Contents of the file"})};

constexpr Shape table[] = {
    {"AccessBackend", "An authentication or ACL backend", access_backend},
    {"AccessChain", "A node's chain of authentication and ACL backends", access_chain},
    {"AccessClient", "Credentials to test", access_client},
    {"AccessFindings", "What the access policy no longer allows on a node", access_findings},
    {"AccessForget", "Whose cached results to clear; set exactly one field", access_forget},
    {"AccessOpinion", "One backend's result for a client", access_opinion},
    {"AccessPreview", "A change of access to try out", access_preview},
    {"AccessTrial", "The result of a login test", access_trial},
    {"AccessZone", "The order of backends in a zone", access_zone},
    {"AclFile", "The text of the ACL file", acl_file_text},
    {"AclList", "An ordered ACL list", built_in_shapes::acl_list},
    {"AclListRule", "A rule of an ordered ACL list", built_in_shapes::acl_list_rule},
    {"AclRule", "A stored ACL rule", built_in_shapes::acl_rule},
    {"AclRuleAdded", "An ACL rule that was stored", built_in_shapes::acl_rule_added},
    {"ActionMetrics", "The counters of an action on one node", rule_shapes::action_metrics},
    {"ActionType", "An action that rules can have", rule_shapes::action_type},
    {"Administrator", "A dashboard user", administrator},
    {"AdministratorChange", "The fields to update", administrator_change},
    {"Alarm", "An alarm", alarm},
    {"AlarmName", "Identifies an alarm", alarm_name},
    {"Application", "An API application", application},
    {"ApplicationChange", "The fields to update", application_change},
    {"AuditEntry", "An audit log entry", audit_entry},
    {"Ban", "A ban", ban},
    {"Bilingual", "A text in English and Chinese", rule_shapes::bilingual},
    {"Broker", "Version and uptime of a node", broker},
    {"Checkup", "The findings of all nodes", diagnosis_shapes::checkup},
    {"Client", "A connected client, or an offline client with a session", client},
    {"ClientId", "A client ID in the built-in database", client_id},
    {"ClientQuota", "The quota of one connection", client_quota},
    {"ClientRates", "The rate limits of one connection", client_rates},
    {"Cluster", "Cluster membership", cluster},
    {"ConfigChange", "The result of a configuration change", config_change},
    {"ConfigChanges", "Configuration changes to apply", config_changes},
    {"ConfigEntry", "A configuration key and its value", config_entry},
    {"ConfigLiveChanges", "Configuration changes for all nodes", config_live_changes},
    {"ConfigTest", "Settings to try", config_test},
    {"ConnectionHistory", "The recent connections of a client", diagnosis_shapes::history},
    {"DataImport", "The result of an import", import_shapes::data_import},
    {"DataImportChange", "Entries that an import adds, replaces or keeps", import_shapes::change},
    {"DelayedMessage", "A delayed message", delayed_message},
    {"DeliveryExplanation", "Whether a client would receive a message, and why", delivery_explanation},
    {"Discarded", "The result of discarding a backlog", rule_shapes::discarded},
    {"Discovery", "The state of node discovery", discovery},
    {"Dynsec", "The state of dynamic security", dynsec_state},
    {"DynsecAcl", "An ACL of a role", dynsec_acl},
    {"DynsecClient", "A client of dynamic security", dynsec_client},
    {"DynsecDefaults", "The default access of dynamic security", dynsec_defaults},
    {"DynsecGroup", "A group of dynamic security", dynsec_group},
    {"DynsecLink", "A role or a group, with its priority", dynsec_link},
    {"DynsecRole", "A role of dynamic security", dynsec_role},
    {"EndedConnection", "A connection, and why it ended", diagnosis_shapes::connection},
    {"Endpoint", "An API endpoint", endpoint},
    {"ExplainDelivery", "A hypothetical message to explain", explain_delivery},
    {"ExplainStep", "One check in a delivery explanation", explain_step},
    {"Explanation", "How a topic is routed", explanation},
    {"ExportedData", "The name and contents of an export file", exported_data},
    {"ExportedFile", "An export file", exported_file},
    {"FileName", "Identifies an export file", import_shapes::file_name},
    {"Finding", "A problem and its remedy", diagnosis_shapes::finding},
    {"FoundNode", "A node that discovery found", found_node},
    {"GroupRoute", "The members of a shared group on one node", group_route},
    {"Heal", "A healed network partition", heal},
    {"Healing", "The nodes that a partition is being healed with", healing},
    {"Health", "The result of a health check", health},
    {"Listener", "A listener", listener_shapes::listener},
    {"ListenerCertificate", "A file of certificates or revocation lists", listener_shapes::certificate},
    {"LiveLink", "A node's link to another node, in a live update", live_shapes::link},
    {"LiveNode", "A node in a live update; counters are totals since its start", live_shapes::one_node},
    {"LiveUpdate", "An update on the WebSocket /api/v4/live", live_shapes::update},
    {"Module", "An EMQ X module or plugin", module_info},
    {"NewAdministrator", "A dashboard user to create", new_administrator},
    {"NewApplication", "An API application to create", new_application},
    {"NewBan", "A ban to create", new_ban},
    {"NewClientId", "A client ID to add to the built-in database", new_client_id},
    {"NewPassword", "A new password", new_password},
    {"NewTrace", "A trace to start", new_trace},
    {"NewUsername", "A username to add to the built-in database", new_username},
    {"Node", "A running node", node},
    {"NodeAlarms", "The alarms of a node", node_alarms},
    {"NodeListeners", "The listeners of a node", node_listeners},
    {"NodeMetrics", "The counters of a node", node_metrics},
    {"NodeModules", "The modules of a node", node_modules},
    {"NodeName", "Identifies a node", node_name},
    {"NodePlugins", "The plugins of a node", node_plugins},
    {"NodeStats", "The statistics of a node", node_stats},
    {"Obstacle", "An unreachable member", obstacle},
    {"Outcome", "The result of one item of a batch", outcome},
    {"ParkedKey", "One such key", rule_shapes::parked_key},
    {"ParkedKeys", "The keys of a queue or sink whose messages wait on disk while others pass",
     rule_shapes::parked_keys},
    {"Password", "Login credentials", password},
    {"PasswordChange", "The old password and the new one", password_change},
    {"Publish", "A message to publish", publish},
    {"Rate", "The rate of an evacuation or rebalancing", rate},
    {"RateHistory", "The history of all running nodes", history_shapes::all_nodes},
    {"RateSeries", "A node's history, oldest first; null without samples", history_shapes::one_node},
    {"RecoveryTask", "Work of a node after a fault", live_shapes::recovery_task},
    {"Refusal", "A denial, failed login, drop or disconnect, with its repeats", refusal_shapes::refusal},
    {"Resource", "A destination of rules", rule_shapes::resource},
    {"ResourceRequest", "A resource to create, change or test", rule_shapes::resource_request},
    {"ResourceStatus", "The status of a resource", rule_shapes::resource_status},
    {"ResourceType", "A type of resource", rule_shapes::resource_type},
    {"RetainedMessage", "A retained message", retained_message},
    {"Route", "A topic filter and a node with subscribers to it", route},
    {"Rule", "A rule", rule_shapes::rule},
    {"RuleAction", "An action of a rule", rule_shapes::action},
    {"RuleActionRequest", "An action of a rule to create or change", rule_shapes::action_request},
    {"RuleEvent", "An event that rules can read", rule_shapes::event},
    {"RuleMetrics", "The counters of a rule on one node", rule_shapes::rule_metrics},
    {"RuleRequest", "A rule to create, change or test", rule_shapes::rule_request},
    {"Secret", "A secret", secret},
    {"Shedding", "The progress of an evacuation or rebalancing", shedding},
    {"Sink", "The state and backlog of a resource, over all nodes", rule_shapes::sink},
    {"SinkDeadLetter", "A record that a sink has set aside", rule_shapes::dead_letter},
    {"SinkDeadLetterCount", "How many dead letters are being replayed or dropped",
     rule_shapes::dead_letter_count},
    {"SinkNode", "The state and backlog of a resource on one node", rule_shapes::sink_node},
    {"SlowSubscription", "A slow subscriber", slow_subscription},
    {"StoppedNode", "A stopped member", stopped_node},
    {"Subscribe", "Subscriptions to add for a client", subscribe},
    {"Subscription", "A subscription", subscription},
    {"TapBatch", "What a tap has collected on one node", tap_shapes::batch},
    {"TapSample", "A published message", tap_shapes::sample},
    {"Token", "A login token", token},
    {"TopicMetrics", "The metrics of a topic", topic_metrics},
    {"TopicName", "A topic", topic_name},
    {"Trace", "A trace of a client, topic or IP address", trace},
    {"TraceLog", "A chunk of a node's trace log", trace_log},
    {"Unsubscribe", "Subscriptions to remove from a client", unsubscribe},
    {"UserFile", "MQTT users to import", built_in_shapes::user_file},
    {"UserFileReport", "The result of a user import", built_in_shapes::user_file_report},
    {"Username", "A username in the built-in database", username},
    {"Verification", "The result of a consistency check", verification},
};

}  // namespace

std::span<const Shape> shapes() {
  return table;
}

}  // namespace meshmq::rest
