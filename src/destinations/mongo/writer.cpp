// Connects a sink to the driver of MongoDB.

#include "destinations/mongo/kind.hpp"
#include "sinks/database_destination.hpp"

namespace meshmq::sinks {

Result<DestinationPtr> make_mongo_destination(const Setup& setup) {
  db::Options options = database_options(setup.config, rule::mongo_kind);
  options.group = setup.config["replica_set"].text();
  options.type = options.group.empty() ? "single" : "rs";
  options.mongo = {.auth_source = std::string(setup.config["auth_source"].text()),
                   .connect_timeout = options.timeout,
                   .heartbeat = std::chrono::seconds(10),
                   .local_threshold = Duration(15)};
  return make_database(setup, rule::mongo_kind, std::move(options));
}

}  // namespace meshmq::sinks
