// Connects a sink to the driver of PostgreSQL.

#include "destinations/pgsql/kind.hpp"
#include "sinks/database_destination.hpp"

namespace meshmq::sinks {

Result<DestinationPtr> make_pgsql_destination(const Setup& setup) {
  return make_database(setup, rule::pgsql_kind, database_options(setup.config, rule::pgsql_kind));
}

}  // namespace meshmq::sinks
