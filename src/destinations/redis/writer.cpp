// Connects a sink to the driver of Redis.

#include "destinations/redis/kind.hpp"
#include "sinks/database_destination.hpp"

namespace meshmq::sinks {

Result<DestinationPtr> make_redis_destination(const Setup& setup) {
  db::Options options = with_inquiry_connection(database_options(setup.config, rule::redis_kind));
  options.type = setup.config["redis_type"].text();
  options.database = std::to_string(setup.config["database"].integer());
  options.group = setup.config["sentinel"].text();
  options.sentinel_password = setup.config["sentinel_password"].text();
  options.tries_other_servers = options.type == "single";
  options.wait_replicas = static_cast<std::size_t>(setup.config["wait_replicas"].integer());
  return make_database(setup, rule::redis_kind, std::move(options));
}

}  // namespace meshmq::sinks
