#include "rule/catalog/emqx5_types.hpp"

#include <algorithm>
#include <array>

#include "rule/actions/registry.hpp"

namespace meshmq::rule::emqx5 {

namespace {

using Form = Field::Form;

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
                                                                         "undefined_vars_as_null",
                                                                         "allow_auto_topic_creation",
                                                                         "health_check_topic",
                                                                         "ssl.middlebox_comp_mode",
                                                                         "application_name",
                                                                         "tags"});

constexpr Field source_table[] = {
    {"topic", "topic"}, {"qos", "qos", Form::same, "1"}, {"no_local", "no_local", Form::same, "false"}};

}  // namespace

std::span<const Type> types() {
  static const std::vector<Type> all = [] {
    std::vector<Type> found;
    for (const ResourceType& type : resource_types())
      found.insert(found.end(), type.connectors.begin(), type.connectors.end());
    return found;
  }();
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
