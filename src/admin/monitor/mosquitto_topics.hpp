#pragma once
// mosquitto's common topics below `$SYS/broker`, which health checks and exporters read.

#include "admin/context/context.hpp"

namespace meshmq::admin {

/// The topics name no node, so only the first running node publishes them, with the sums of all that respond.
void publish_mosquitto_topics(Context& context, Now now);

}  // namespace meshmq::admin
