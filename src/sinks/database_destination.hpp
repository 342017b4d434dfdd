#pragma once
// The destinations that a database driver writes to, on the threads of a db::Pool.

#include "sinks/destination.hpp"

namespace meshmq::sinks {

Result<DestinationPtr> make_pgsql_destination(const Setup& setup);
Result<DestinationPtr> make_mysql_destination(const Setup& setup);
Result<DestinationPtr> make_redis_destination(const Setup& setup);
Result<DestinationPtr> make_mongo_destination(const Setup& setup);
Result<DestinationPtr> make_kafka_destination(const Setup& setup);

}  // namespace meshmq::sinks
