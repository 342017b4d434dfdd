#pragma once
// The requests of webhooks and of InfluxDB.

#include "sinks/destination.hpp"

namespace meshmq::sinks {

Result<DestinationPtr> make_web_hook_destination(const Setup& setup);
Result<DestinationPtr> make_influxdb_destination(const Setup& setup);

}  // namespace meshmq::sinks
