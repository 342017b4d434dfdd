#pragma once
// The destination of `bridge_mqtt`: runs a bridge::Client on a socket.

#include "base/result.hpp"
#include "sinks/destination.hpp"

namespace meshmq::sinks {

Result<DestinationPtr> make_mqtt_destination(const Setup& setup);

}  // namespace meshmq::sinks
