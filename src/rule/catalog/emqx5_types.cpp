#include "rule/catalog/emqx5_types.hpp"

#include <algorithm>
#include <array>

namespace meshmq::rule::emqx5 {

namespace {

using Form = Field::Form;

/// Without a param, `ssl.enable` is part of the URL.
std::vector<Field> with_tls(std::vector<Field> fields, std::string_view enable_param) {
  fields.insert(fields.end(), {{"ssl.enable", enable_param},
                               {"ssl.cacertfile", "cacertfile", Form::pem},
                               {"ssl.certfile", "certfile", Form::pem},
                               {"ssl.keyfile", "keyfile", Form::pem},
                               {"ssl.verify", "verify", Form::verify, R"("verify_none")"},
                               {"ssl.server_name_indication", "server_name_indication"}});
  return fields;
}

// An action without `sql` writes to EMQX's example table.
constexpr std::string_view default_pgsql_statement =
    R"j("INSERT INTO t_mqtt_msg (msgid, topic, qos, payload, arrived) VALUES )j"
    R"j((${id}, ${topic}, ${qos}, ${payload}, to_timestamp(${timestamp}::bigint / 1000))")j";
constexpr std::string_view default_mysql_statement =
    R"j("INSERT INTO t_mqtt_msg (msgid, topic, qos, payload, arrived) VALUES )j"
    R"j((${id}, ${topic}, ${qos}, ${payload}, from_unixtime(${timestamp} / 1000))")j";

Type sql_type(std::string_view name, std::string_view resource, std::string_view action) {
  const bool is_mysql = name == "mysql";
  return {name,
          resource,
          action,
          with_tls({{"server", "server"},
                    {"database", "database"},
                    {"username", "username", Form::same, is_mysql ? R"("root")" : ""},
                    {"password", "password"},
                    {"pool_size", "pool_size"}},
                   "ssl"),
          {{"sql", "sql", Form::same, is_mysql ? default_mysql_statement : default_pgsql_statement}}};
}

Type http_connector_type() {
  return {"http",
          "web_hook",
          "data_to_webserver",
          with_tls({{"url", "url"},
                    {"headers", "headers", Form::same, R"({"accept":"application/json"})"},
                    {"pool_size", "pool_size"},
                    {"connect_timeout", "connect_timeout", Form::millis, R"("15s")"},
                    {"request_timeout", "request_timeout", Form::millis, R"("45s")"}},
                   ""),
          {{"method", "method"}, {"path", "path"}, {"headers", "headers"}, {"body", "body"}}};
}

Type mqtt_connector_type() {
  return {"mqtt",
          "bridge_mqtt",
          "data_to_mqtt_broker",
          with_tls({{"server", "address"},
                    {"proto_ver", "proto_ver", Form::protocol},
                    {"clientid_prefix", "clientid"},
                    {"username", "username"},
                    {"password", "password"},
                    {"clean_start", "clean_start"},
                    {"keepalive", "keepalive", Form::same, R"("160s")"},
                    {"bridge_mode", "bridge_mode"},
                    {"retry_interval", "retry_interval", Form::millis, R"("15s")"},
                    {"connect_timeout", "connect_timeout"},
                    {"reconnect_interval", "reconnect_interval", Form::millis, R"("15s")"},
                    {"max_inflight", "max_inflight_size"},
                    {"pool_size", "pool_size"}},
                   "ssl"),
          {{"topic", "forward_topic"},
           {"qos", "qos", Form::same, "1"},
           {"retain", "retain", Form::same, "false"},
           {"payload", "payload_tmpl"}}};
}

Type redis_connector_type() {
  return {"redis",
          "backend_redis",
          "data_to_redis",
          with_tls({{"parameters.redis_type", "redis_type"},
                    {"parameters.server", "server"},
                    {"parameters.servers", "server"},
                    {"parameters.sentinel", "sentinel"},
                    {"parameters.database", "database"},
                    {"parameters.username", "username"},
                    {"parameters.password", "password"},
                    {"parameters.pool_size", "pool_size"}},
                   "ssl"),
          {{"command_template", "command_template"}}};
}

Type kafka_connector_type() {
  return {"kafka_producer",
          "bridge_kafka",
          "data_to_kafka",
          with_tls({{"bootstrap_hosts", "servers"},
                    {"authentication.mechanism", "sasl_mechanism"},
                    {"authentication.username", "username"},
                    {"authentication.password", "password"}},
                   "ssl"),
          {{"topic", "topic"},
           {"message.key", "key"},
           {"message.value", "payload_tmpl"},
           {"message.timestamp", "timestamp"}}};
}

Type mongodb_connector_type() {
  return {"mongodb",
          "backend_mongo",
          "data_to_mongo",
          with_tls({{"parameters.server", "server"},
                    {"parameters.servers", "server"},
                    {"parameters.replica_set_name", "replica_set"},
                    {"parameters.mongo_type", ""},
                    {"database", "database"},
                    {"auth_source", "auth_source"},
                    {"username", "username"},
                    {"password", "password"},
                    {"pool_size", "pool_size"}},
                   "ssl"),
          {{"collection", "collection", Form::same, R"("mqtt")"}, {"payload_template", "payload_tmpl"}}};
}

Type influxdb_connector_type() {
  return {"influxdb",
          "influxdb",
          "data_to_influxdb",
          with_tls({{"server", "url", Form::same, R"("127.0.0.1:8086")"},
                    {"parameters.database", "database"},
                    {"parameters.username", "username"},
                    {"parameters.password", "password"},
                    {"parameters.bucket", "bucket"},
                    {"parameters.org", "org"},
                    {"parameters.token", "token"}},
                   ""),
          {{"write_syntax", "write_syntax"}, {"precision", "precision"}}};
}

constexpr auto members_without_effect = std::to_array<std::string_view>({"resource_opts",
                                                                         "pool_type",
                                                                         "pool_size",
                                                                         "enable_pipelining",
                                                                         "max_retries",
                                                                         "max_inactive",
                                                                         "retry_interval",
                                                                         "request_timeout",
                                                                         "connect_timeout",
                                                                         "mode",
                                                                         "auto_reconnect",
                                                                         "disable_prepared_statements",
                                                                         "redis_type",
                                                                         "ssl.depth",
                                                                         "ssl.reuse_sessions",
                                                                         "ssl.secure_renegotiate",
                                                                         "ssl.versions",
                                                                         "ssl.ciphers",
                                                                         "ssl.hibernate_after",
                                                                         "ssl.log_level",
                                                                         "ssl.cacerts",
                                                                         "ssl.user_lookup_fun",
                                                                         "ssl.partial_chain",
                                                                         "socket_opts",
                                                                         "min_metadata_refresh_interval",
                                                                         "metadata_request_timeout",
                                                                         "max_batch_bytes",
                                                                         "compression",
                                                                         "partition_strategy",
                                                                         "required_acks",
                                                                         "buffer",
                                                                         "query_mode",
                                                                         "sync_query_timeout",
                                                                         "max_inflight",
                                                                         "max_linger_time",
                                                                         "max_linger_bytes",
                                                                         "partition_count_refresh_interval",
                                                                         "partitions_limit",
                                                                         "kafka_header_value_encode_mode",
                                                                         "parameters.influxdb_type",
                                                                         "parameters.w_mode",
                                                                         "parameters.r_mode",
                                                                         "topology",
                                                                         "use_legacy_protocol",
                                                                         "undefined_vars_as_null",
                                                                         "tags"});

constexpr Field source_table[] = {
    {"topic", "topic"}, {"qos", "qos", Form::same, "1"}, {"no_local", "no_local", Form::same, "false"}};

}  // namespace

std::span<const Type> types() {
  static const std::vector<Type> all = {http_connector_type(),
                                        mqtt_connector_type(),
                                        sql_type("pgsql", "backend_pgsql", "data_to_pgsql"),
                                        sql_type("timescale", "backend_pgsql", "data_to_pgsql"),
                                        sql_type("matrix", "backend_pgsql", "data_to_pgsql"),
                                        sql_type("mysql", "backend_mysql", "data_to_mysql"),
                                        redis_connector_type(),
                                        mongodb_connector_type(),
                                        kafka_connector_type(),
                                        influxdb_connector_type()};
  return all;
}

const Type* type_of(std::string_view id) {
  const std::size_t colon = id.find(':');
  const auto found = std::ranges::find(types(), id.substr(0, colon), &Type::name);
  return colon == std::string_view::npos || found == types().end() ? nullptr : &*found;
}

std::span<const Field> source_fields() {
  return source_table;
}

bool has_no_effect(std::string_view path) {
  return std::ranges::find(members_without_effect, path) != members_without_effect.end();
}

}  // namespace meshmq::rule::emqx5
