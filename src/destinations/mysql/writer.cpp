// Connects a sink to the driver of MySQL.

#include "destinations/mysql/kind.hpp"
#include "sinks/database_destination.hpp"

namespace meshmq::sinks {

Result<DestinationPtr> make_mysql_destination(const Setup& setup) {
  return make_database(setup, rule::mysql_kind,
                       with_inquiry_connection(database_options(setup.config, rule::mysql_kind)));
}

}  // namespace meshmq::sinks
