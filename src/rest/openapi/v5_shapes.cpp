// The objects of /api/v5.

#include <algorithm>
#include <vector>
#include "rest/contract/schema.hpp"
#include "rest/openapi/rule_shapes.hpp"

namespace meshmq::rest {

namespace {

constexpr Field v5_queue_fields[] = {
    {"name", "string", "Required for a new queue, and immutable", true},
    {"topic_filter", "string", "Required for a new queue, and immutable", true},
    {"is_lastvalue", "boolean", "Always false", true},
    {"data_retention_period", "string|integer", "`7d`, `infinity`, or milliseconds", true},
    {"dispatch_strategy", "string",
     "`random`, `round_robin`, `least_inflight`, `hash_clientid` or `hash_topic`", true},
    {"limits", "V5QueueLimits", "", true},
    {"overflow", "string", "`refuse` or `drop_oldest`", true},
    {"dead_letter_overflow", "string", "`refuse`, or `drop_oldest` if absent", true},
    {"redispatch_interval", "string|integer", "Delay after a message's first failure", true},
    {"ack_timeout", "string|integer", "`5m`, `infinity`, or milliseconds", true},
    {"clean_returns", "integer", "Clean disconnects that are no failure; `mq.clean_returns` if absent", true},
    {"max_deliveries", "integer", "Failures before a message becomes a dead letter; 0: no limit", true},
    {"configured", "boolean", "Read only: this node's configuration defines it", true},
    {"stats", "V5QueueStats", "Read only; absent while no running node has the queue", true},
};

constexpr Field v5_queue_limits_fields[] = {
    {"max_shard_message_count", "integer|string", "A number or `infinity`", true},
    {"max_shard_message_bytes", "integer|string", "`4GB`, `infinity`, or bytes", true},
};

constexpr Field v5_queue_stats_fields[] = {
    {"node", "string", "The node that serves the queue"},
    {"messages", "integer", "Including those in flight"},
    {"bytes", "integer", ""},
    {"inflight", "integer", ""},
    {"consumers", "integer", ""},
    {"oldest_age_ms", "integer", ""},
    {"full", "boolean", ""},
    {"dead_letters", "integer", "Messages in the queue `<name>.dead`"},
    {"parked", "ParkedKeys", "Absent for an older node", true},
    {"acked", "integer", ""},
    {"redelivered", "integer", ""},
    {"dropped", "integer", ""},
};

constexpr Field v5_backlog_fields[] = {
    {"node", "string", ""},
    {"count", "integer", "All messages of the backlog, or those that are being purged or requeued"},
    {"messages", "[V5BacklogMessage]", "Oldest first; empty for a purge or a requeue"},
};

constexpr Field v5_backlog_message_fields[] = {
    {"id", "string", "Selects a dead letter for a purge or a requeue"},
    {"topic", "string", ""},
    {"payload", "string", "The first 16 KB, in Base64"},
    {"payload_bytes", "integer", ""},
    {"from_clientid", "string", ""},
    {"publish_at", "integer", "Unix time in milliseconds; for a dead letter, when it became one"},
    {"inflight", "boolean", ""},
    {"deliveries", "integer", ""},
    {"dead_reason", "string", "Empty unless it is a dead letter"},
};

constexpr Field v5_stream_fields[] = {
    {"name", "string", "Required for a new stream, and immutable", true},
    {"topic_filter", "string", "Required for a new stream, and immutable", true},
    {"is_lastvalue", "boolean", "Always false", true},
    {"data_retention_period", "string|integer", "`7d`, `infinity`, or milliseconds", true},
    {"limits", "V5StreamLimits", "", true},
    {"configured", "boolean", "Read only: this node's configuration defines it", true},
    {"stats", "V5StreamStats", "Read only; absent while no running node has the stream", true},
};
constexpr Field v5_stream_limits_fields[] = {
    {"max_shard_message_count", "integer|string", "A number or `infinity`", true},
    {"max_shard_message_bytes", "integer|string", "`256MB`, `infinity`, or bytes", true},
};
constexpr Field v5_stream_stats_fields[] = {
    {"node", "string", "The node that serves the stream"},
    {"messages", "integer", ""},
    {"bytes", "integer", ""},
    {"readers", "integer", ""},
    {"first_ts", "integer", "Unix microseconds; 0 if it is empty or being indexed"},
    {"last_ts", "integer", ""},
    {"trimmed", "integer", "Messages dropped early for lack of space"},
    {"skipped", "integer", "Messages not appended for lack of space"},
    {"overtaken", "integer", "Times that messages were dropped before a reader reached them"},
};
constexpr Field v5_stream_page_fields[] = {
    {"data", "[V5StreamMessage]", "Oldest first"},
    {"next", "integer", "The value of `since` for the next page"},
    {"hasnext", "boolean", "The end was not reached, even if this page is short or empty"},
};
constexpr Field v5_stream_message_fields[] = {
    {"ts", "integer", "When it was appended, in Unix microseconds"},
    {"topic", "string", ""},
    {"qos", "integer", ""},
    {"payload", "string", ""},
    {"payload_encoding", "string", "`plain`, or `base64` if it is not text"},
};

constexpr Field v5_acl_fields[] = {{"rules", "[V5AclRule]", "The first matching rule decides"}};
constexpr Field v5_acl_rule_fields[] = {
    {"topic", "string",
     "A topic filter, which may have placeholders; `eq ` before it means exactly this filter"},
    {"permission", "string", "`allow` or `deny`"},
    {"action", "string", "`publish`, `subscribe` or `all`"},
    {"qos", "[integer]", "All levels by default", true},
    {"retain", "boolean|string", "`all` by default", true},
};
constexpr Field v5_acl_settings_fields[] = {
    {"no_match", "string", "`allow` or `deny`", true},
    {"deny_action", "string", "`ignore` or `disconnect`", true},
    {"cache", "object", "`enable`, `max_size`, `ttl` and `excludes`", true},
};
constexpr Field v5_ban_fields[] = {
    {"as", "string", "`clientid`, `username`, `peerhost`, `clientid_re`, `username_re` or `peerhost_net`"},
    {"who", "string", ""},
    {"by", "string", "The caller by default", true},
    {"reason", "string", "", true},
    {"at", "string|integer", "RFC 3339; a request may also use Unix time in seconds", true},
    {"until", "string|integer", "The same, or `infinity` (default)", true},
};
constexpr Field v5_client_fields[] = {
    {"inflight_cnt", "integer", "Same as `inflight`"},
    {"inflight_max", "integer", ""},
    {"awaiting_rel_cnt", "integer", "Same as `awaiting_rel`"},
    {"awaiting_rel_max", "integer|string", "May be `infinity`"},
    {"mqueue_max", "integer|string", "May be `infinity`"},
    {"subscriptions_max", "integer|string", "May be `infinity`"},
    {"is_persistent", "boolean", "Whether the session outlives the connection"},
    {"durable", "boolean", "Whether the session is stored on disk"},
};
constexpr Field v5_client_acl_fields[] = {{"clientid", "string", ""}, {"rules", "[V5AclRule]", ""}};
constexpr Field v5_current_fields[] = {
    {"connections", "integer", "Including offline sessions"},
    {"live_connections", "integer", ""},
    {"subscriptions", "integer", ""},
    {"shared_subscriptions", "integer", ""},
    {"topics", "integer", ""},
    {"retained_msg_count", "integer", ""},
    {"received_msg_rate", "integer", "Per second"},
    {"sent_msg_rate", "integer", "Per second"},
    {"dropped_msg_rate", "integer", "Per second"},
};
constexpr Field v5_error_fields[] = {{"code", "string", "Such as `NOT_FOUND`"}, {"message", "string", ""}};
constexpr Field v5_hook_fields[] = {
    {"name", "string", ""},
    {"params", "object", "`topics`, for the hooks of messages"},
    {"metrics", "counters",
     "`succeed`, `failed`, `dropped`, `unchecked`, `rate` and `max_rate`, summed over the nodes"},
    {"node_metrics", "[object]", "`node` and its `metrics`"},
};
constexpr Field v5_hook_server_fields[] = {
    {"name", "string", ""},
    {"enable", "boolean", ""},
    {"url", "string", ""},
    {"request_timeout", "string", ""},
    {"failed_action", "string", "`deny` or `ignore`"},
    {"publish_failed_action", "string", "`ignore` or `refuse`"},
    {"auto_reconnect", "boolean|string", ""},
    {"metrics", "counters", "The sums of its hooks"},
    {"node_metrics", "[object]", "`node` and its `metrics`"},
    {"node_status", "[object]", "`node` and its `status`: `connected`, `connecting` or `disconnected`"},
    {"hooks", "[V5Hook]", ""},
};
constexpr Field v5_imported_fields[] = {
    {"total", "integer", ""},
    {"success", "integer", "Users that were added"},
    {"override", "integer", "Users that were replaced"},
    {"skipped", "integer", "Always 0"},
    {"failed", "integer", "Always 0: a file with an error is refused"},
    {"remark", "string", "Present if auth.mnesia.bulk_threshold has applied", true},
};
constexpr Field v5_message_fields[] = {
    {"topic", "string", ""},
    {"payload", "string", ""},
    {"payload_encoding", "string", "`plain` (default) or `base64`", true},
    {"qos", "integer", "0 by default", true},
    {"retain", "boolean", "", true},
    {"clientid", "string", "The publisher, as rules see it", true},
    {"properties", "V5Properties", "", true},
};
constexpr Field v5_node_fields[] = {
    {"node", "string", ""},
    {"node_status", "string", "`running`, or `stopped` if it is down or does not respond"},
    {"role", "string", "Always `core`"},
    {"edition", "string", "Always `Opensource`", true},
    {"version", "string", "Of MeshMQ", true},
    {"uptime", "integer", "Milliseconds", true},
    {"connections", "integer", "Including offline sessions", true},
    {"live_connections", "integer", "", true},
    {"load1", "number", "", true},
    {"load5", "number", "", true},
    {"load15", "number", "", true},
    {"max_fds", "integer", "", true},
    {"memory_total", "string", "Of the machine", true},
    {"memory_used", "string", "By the process, such as `118.27M`", true},
};
constexpr Field v5_properties_fields[] = {
    {"payload_format_indicator", "integer", "0 or 1", true},
    {"message_expiry_interval", "integer", "Seconds", true},
    {"response_topic", "string", "", true},
    {"correlation_data", "string", "", true},
    {"content_type", "string", "", true},
    {"user_properties", "object", "Strings by name", true},
};
constexpr Field v5_published_fields[] = {
    {"id", "string", "A random ID, if the message has subscribers", true},
    {"reason_code", "integer", "Otherwise 16 (no subscribers) or 151 (refused)", true},
    {"message", "string", "The reason", true},
};
constexpr Field v5_subscription_fields[] = {
    {"node", "string", ""},
    {"clientid", "string", ""},
    {"topic", "string", ""},
    {"qos", "integer", ""},
    {"nl", "integer", "No Local: 0 or 1"},
    {"rap", "integer", "Retain As Published: 0 or 1"},
    {"rh", "null", "Retain Handling is not stored"},
};
constexpr Field v5_token_fields[] = {
    holding(Holds::secret, {"token", "string", "For `Authorization: Bearer`"}),
    {"expires_in", "integer", "Seconds"},
    {"change_password", "boolean", "true if the password must be changed before any other request"},
    {"role", "string", "`administrator` or `viewer`"},
    {"version", "string", "Of MeshMQ"},
    {"license", "object", "Its `edition` is always `ce`"},
};
constexpr Field v5_user_fields[] = {
    {"user_id", "string", "A username, or a client ID if auth.mnesia.lookup is `clientid`"},
    {"is_superuser", "boolean", ""}};
constexpr Field v5_user_acl_fields[] = {{"username", "string", ""}, {"rules", "[V5AclRule]", ""}};
constexpr Field v5_user_change_fields[] = {
    {"user_id", "string", "Required for a new user", true},
    holding(Holds::secret, {"password", "string", "Required for a new user", true}),
    {"is_superuser", "boolean", "", true},
};
constexpr Field v5_alarm_fields[] = {
    {"node", "string", ""},
    {"name", "string", ""},
    {"message", "string", ""},
    {"details", "any", ""},
    {"duration", "integer", "Milliseconds"},
    {"activate_at", "string", "RFC 3339"},
    {"deactivate_at", "string", "", true},
};
constexpr Field v5_api_key_fields[] = {
    {"name", "string", ""},
    {"api_key", "string", "The ID, for HTTP Basic authentication"},
    holding(Holds::secret, {"api_secret", "string", "Only when the key is added", true}),
    {"desc", "string", ""},
    {"enable", "boolean", ""},
    {"expired", "boolean", ""},
    {"expired_at", "string", "RFC 3339, or `infinity`"},
    {"role", "string", ""},
};
constexpr Field v5_api_key_change_fields[] = {
    {"name", "string", "Required for a new key, and also its ID. It cannot be changed.", true},
    {"desc", "string", "", true},
    {"enable", "boolean", "", true},
    {"expired_at", "string|integer", "RFC 3339, Unix time or `infinity` (default)", true},
    {"expired", "boolean", "Has no effect, as in EMQX", true},
    {"role", "string", "`administrator` (default), `viewer` or `publisher`", true},
};
constexpr Field v5_backend_status_fields[] = {
    {"status", "string", "`connected`, `disconnected` or `inconsistent`"},
    {"node_status", "[object]", "`node` and `status`"},
    {"node_error", "[object]", "`node` and `error` of the nodes that are not counted"},
    {"metrics", "object",
     "`total` and its rates, `nomatch`, and `success` and `failed` or `allow` and `deny`"},
    {"node_metrics", "[object]", "`node` and `metrics`"},
};
constexpr Field v5_dashboard_user_fields[] = {
    {"username", "string", "It cannot be changed", true},
    {"description", "string", "", true},
    {"role", "string", "`administrator` (default) or `viewer`", true},
};
constexpr Field v5_new_dashboard_user_fields[] = {
    {"username", "string", ""},
    holding(Holds::secret, {"password", "string", ""}),
    {"description", "string", "", true},
    {"role", "string", "`administrator` (default) or `viewer`", true},
};
constexpr Field v5_delayed_fields[] = {
    {"topic", "string", ""},
    {"qos", "integer", ""},
    {"publish_at", "string", "RFC 3339"},
    {"from_clientid", "string", ""},
    {"msgid", "string", ""},
    {"node", "string", ""},
    {"expected_at", "string", ""},
    {"delayed_interval", "integer", "Seconds"},
    {"delayed_remaining", "integer", "Seconds"},
};
constexpr Field v5_rebalance_fields[] = {
    {"conn_evict_rate", "integer", "Clients per second", true},
    {"migrate_to", "[string]", "Must be all other running nodes", true},
    {"nodes", "[string]", "Must be all running nodes", true},
    {"sess_evict_rate", "integer", "No effect", true},
    {"wait_health_check", "string|integer", "No effect", true},
    {"wait_takeover", "string|integer", "No effect", true},
    {"abs_conn_threshold", "number", "No effect", true},
    {"abs_sess_threshold", "number", "No effect", true},
    {"rel_conn_threshold", "number", "No effect", true},
    {"rel_sess_threshold", "number", "No effect", true},
};
constexpr Field v5_invitation_fields[] = {
    {"timeout", "integer", "Milliseconds, from 5000 to 60000; default 15000", true}};
constexpr Field v5_retained_fields[] = {
    {"topic", "string", ""},
    {"qos", "integer", ""},
    {"publish_at", "string", "RFC 3339"},
    {"from_clientid", "string", ""},
    {"payload", "string", "Base64", true},
};
constexpr Field v5_import_fields[] = {
    {"filename", "string", ""},
    {"node", "string", "Must be the node that receives the request", true},
};
constexpr Field v5_listener_fields[] = {
    {"id", "string", "The type and the name, joined by a colon"},
    {"type", "string", ""},
    {"name", "string", "`default` for the listener `external`"},
    {"bind", "string", ""},
    {"acceptors", "integer", ""},
    {"enable", "boolean", "Whether it runs on any node"},
    {"number", "integer", "Of nodes that have it"},
    {"status", "object", "`running`, `current_connections` and `max_connections`"},
    {"node_status", "[object]", "`node` and `status`"},
};
constexpr Field v5_slow_subscription_fields[] = {
    {"clientid", "string", ""},
    {"node", "string", ""},
    {"topic", "string", ""},
    {"timespan", "integer", "Milliseconds"},
    {"last_update_time", "integer", "Unix time in milliseconds"},
};
constexpr Field v5_subscribe_fields[] = {
    {"topic", "string", ""},
    {"qos", "integer", "", true},
    {"nl", "integer", "No Local", true},
    {"rap", "integer", "Retain As Published", true},
    {"rh", "integer", "Retain Handling", true},
};
constexpr Field v5_subscribed_fields[] = {
    {"node", "string", ""}, {"clientid", "string", ""}, {"topic", "string", ""}, {"qos", "integer", ""},
    {"nl", "integer", ""},  {"rap", "integer", ""},     {"rh", "integer", ""},
};
constexpr Field v5_topic_metrics_fields[] = {
    {"topic", "string", ""},
    {"create_time", "string", "RFC 3339"},
    {"metrics", "object", ""},
};
constexpr Field v5_trace_fields[] = {
    {"name", "string", ""},
    {"type", "string", "`clientid`, `topic` or `ip_address`, which also names the field with the value"},
    {"clientid", "string", "", true},
    {"topic", "string", "", true},
    {"ip_address", "string", "", true},
    {"start_at", "string|integer", "RFC 3339, or Unix time in a request", true},
    {"end_at", "string|integer", "By default after trace.duration", true},
    {"status", "string", "In responses", true},
    {"log_size", "counters", "Bytes by node, in responses", true},
};

/// A client also has the fields of /api/v4.
std::vector<Field> all_v5_client_fields() {
  const auto common = std::ranges::find(shapes(), "Client", &Shape::name)->fields;
  std::vector<Field> fields(common.begin(), common.end());
  fields.insert(fields.end(), std::begin(v5_client_fields), std::end(v5_client_fields));
  for (Field& field : fields) {
    if (field.name == "username" || field.name == "mountpoint") field = {field.name, "string|null", ""};
    if (field.name == "connected_at") field.help = "RFC 3339, as are the other times";
    field.optional = true;
  }
  return fields;
}

}  // namespace

std::span<const Shape> v5_shapes() {
  static const std::vector<Field> client = all_v5_client_fields();
  static const Shape table[] = {
      {"V5Acl", "The ACL list for all clients", v5_acl_fields},
      {"V5AclRule", "An ACL rule", v5_acl_rule_fields},
      {"V5AclSettings", "Authorization settings", v5_acl_settings_fields},
      {"V5Alarm", "An alarm", v5_alarm_fields},
      {"V5ApiKey", "An API key", v5_api_key_fields},
      {"V5ApiKeyChange", "An API key to add or change", v5_api_key_change_fields},
      {"V5BackendStatus", "The state of an authenticator or ACL source", v5_backend_status_fields},
      {"V5Backlog", "The front of a backlog", v5_backlog_fields},
      {"V5BacklogMessage", "A message in a backlog", v5_backlog_message_fields},
      {"V5Ban", "A ban", v5_ban_fields},
      {"V5BlockingRecord", "A failing record that holds up its key", rule_shapes::blocking_record},
      {"V5BlockingRecords", "The records that a request has selected", rule_shapes::blocking_records},
      {"V5Client", "A client; the parameter `fields` selects among its fields", client},
      {"V5ClientAcl", "The ACL list of a client ID", v5_client_acl_fields},
      {"V5Current", "Current figures of the cluster", v5_current_fields},
      {"V5DashboardUser", "A dashboard user", v5_dashboard_user_fields},
      {"V5Delayed", "A delayed message", v5_delayed_fields},
      {"V5Error", "An error", v5_error_fields},
      {"V5Hook", "A hook that a server has registered", v5_hook_fields},
      {"V5HookServer", "A hook server", v5_hook_server_fields},
      {"V5Import", "A file to import", v5_import_fields},
      {"V5Imported", "The result of a user import", v5_imported_fields},
      {"V5Invitation", "Options of an invitation", v5_invitation_fields},
      {"V5Listener", "An MQTT listener", v5_listener_fields},
      {"V5Message", "A message to publish", v5_message_fields},
      {"V5NewDashboardUser", "A dashboard user to add", v5_new_dashboard_user_fields},
      {"V5Node", "A node; a stopped one has only the first three fields", v5_node_fields},
      {"V5Properties", "MQTT 5 properties of a message", v5_properties_fields},
      {"V5Published", "The result of publishing", v5_published_fields},
      {"V5Queue", "A queue; a request gives only the settings that it changes", v5_queue_fields},
      {"V5QueueLimits", "When a queue is full", v5_queue_limits_fields},
      {"V5QueueStats", "Current figures of a queue; totals restart when it moves", v5_queue_stats_fields},
      {"V5Rebalance", "Options of an evacuation or rebalancing", v5_rebalance_fields},
      {"V5Retained", "A retained message", v5_retained_fields},
      {"V5SlowSubscription", "A slow subscriber", v5_slow_subscription_fields},
      {"V5Stream", "A stream; a request gives only the settings that it changes", v5_stream_fields},
      {"V5StreamLimits", "When a stream drops its oldest messages", v5_stream_limits_fields},
      {"V5StreamMessage", "A message in a stream", v5_stream_message_fields},
      {"V5StreamPage", "Consecutive messages of a stream", v5_stream_page_fields},
      {"V5StreamStats", "Current figures of a stream; totals restart when it moves", v5_stream_stats_fields},
      {"V5Subscribe", "A subscription to add or remove; options are 0 by default", v5_subscribe_fields},
      {"V5Subscribed", "A subscription as it was requested", v5_subscribed_fields},
      {"V5Subscription", "A subscription", v5_subscription_fields},
      {"V5Token", "A login token", v5_token_fields},
      {"V5TopicMetrics", "The metrics of a topic", v5_topic_metrics_fields},
      {"V5Trace", "A trace", v5_trace_fields},
      {"V5User", "A built-in user", v5_user_fields},
      {"V5UserAcl", "The ACL list of a username", v5_user_acl_fields},
      {"V5UserChange", "A built-in user to add or change", v5_user_change_fields},
  };
  return table;
}

}  // namespace meshmq::rest
