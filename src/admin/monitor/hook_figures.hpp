#pragma once
// The state and the counters of hook servers, for commands, the API and metrics.

#include "admin/context/formats.hpp"
#include "base/json.hpp"
#include "exhook/status.hpp"

namespace meshmq::admin {

/// `exhook.<server>.<hook>.{succeed,failed,dropped}`
Counters hook_counters(const exhook::Status& servers);
/// With the field names of EMQX 5.
Json hook_server_json(const exhook::ServerStatus& server);

}  // namespace meshmq::admin
