#include "sinks/destinations.hpp"

#include <string_view>
#include <utility>

#include "rule/actions/databases.hpp"
#include "rule/actions/mqtt_bridge.hpp"
#include "rule/catalog/catalog.hpp"
#include "rule/sql/json.hpp"
#include "sinks/database_destination.hpp"
#include "sinks/http_protocols.hpp"
#include "sinks/mqtt_destination.hpp"

namespace meshmq::sinks {

namespace {

constexpr std::pair<std::string_view, Result<DestinationPtr> (*)(const Setup&)> destination_makers[] = {
    {rule::mysql_kind.type, make_mysql_destination}, {rule::pgsql_kind.type, make_pgsql_destination},
    {rule::redis_kind.type, make_redis_destination}, {rule::kafka_kind.type, make_kafka_destination},
    {rule::bridge_type_name, make_mqtt_destination}, {"influxdb", make_influxdb_destination},
    {"web_hook", make_web_hook_destination},         {rule::mongo_kind.type, make_mongo_destination},
};

}  // namespace

Result<DestinationPtr> make_destination(const rule::Resource& resource, std::shared_ptr<Host> host) {
  const auto config = rule::effective_config(resource).and_then(rule::parse_json);
  if (!config) return tl::unexpected(config.error());
  for (const auto& [type, make] : destination_makers) {
    if (type == resource.type) return make({resource, *config, std::move(host)});
  }
  return fail(Errc::unsupported, "this node cannot write to a resource of type " + resource.type);
}

}  // namespace meshmq::sinks
